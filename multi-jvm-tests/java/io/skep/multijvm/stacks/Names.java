package io.skep.multijvm.stacks;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** What the resolver of each container says about the services and tasks of its stack. */
record Names(Site site, Step step, Snapshot now) {
  private static final InetSocketAddress RESOLVER = new InetSocketAddress("127.0.0.11", 53);

  List<Fact> of(Stack stack) {
    List<Fact> facts = new ArrayList<>();
    for (Service service : stack.services()) {
      for (Task asker : now.of(service)) {
        try (DatagramSocket socket = Threads.in(asker.network(site), DatagramSocket::new)) {
          for (Service peer : stack.services()) {
            questions(asker, peer).forEach(question -> facts.add(ask(socket, service, question)));
          }
        }
      }
    }
    return facts;
  }

  /**
   * A question to a resolver.
   *
   * @param meaning the right answer in words
   * @param right the right answers: one for each network that the two containers share
   */
  private record Question(
      String kind, String name, int type, String meaning, List<Set<String>> right) {}

  private List<Question> questions(Task asker, Service peer) {
    List<Task> tasks = now.of(peer);
    String all = "tasks." + peer.shortName();
    List<String> shared =
        asker.addresses().keySet().stream()
            .filter(
                network ->
                    !network.equals("ingress")
                        && tasks.stream().anyMatch(task -> task.addresses().containsKey(network)))
            .toList();
    if (shared.isEmpty()) {
      return List.of(new Question(all, all, Type.A, "nothing", List.of(Set.of())));
    }
    List<Question> questions = new ArrayList<>();
    List<Set<String>> addresses = addresses(tasks, shared);
    questions.add(new Question(all, all, Type.A, "all tasks", addresses));
    List<Set<String>> virtual = virtualIps(asker, peer);
    for (String name :
        List.of(peer.shortName(), peer.name(), peer.name() + "." + shared.getFirst())) {
      questions.add(
          virtual.isEmpty()
              ? new Question(name, name, Type.A, "all tasks", addresses)
              : new Question(name, name, Type.A, "the virtual IP", virtual));
    }
    for (Task task : tasks) {
      String of = " of a task of " + peer.shortName();
      List<Set<String>> own = addresses(List.of(task), shared);
      questions.add(new Question("host name" + of, task.hostname(), Type.A, "the task", own));
      questions.add(
          new Question("container name" + of, task.containerName(), Type.A, "the task", own));
      questions.add(new Question("short id" + of, task.shortId(), Type.A, "the task", own));
      for (String network : shared) {
        String reverse =
            ReverseMap.fromAddress(InetAddress.ofLiteral(task.addresses().get(network)))
                .toString(true);
        Set<String> name = Set.of(task.containerName() + "." + network + ".");
        questions.add(
            new Question("address" + of, reverse, Type.PTR, "container.network", List.of(name)));
      }
    }
    return questions;
  }

  private static List<Set<String>> addresses(List<Task> tasks, List<String> networks) {
    return networks.stream()
        .map(
            network ->
                tasks.stream()
                    .map(task -> task.addresses().get(network))
                    .collect(Collectors.toSet()))
        .toList();
  }

  private List<Set<String>> virtualIps(Task asker, Service peer) {
    List<JsonNode> networks =
        asker
            .task()
            .path("NetworksAttachments")
            .valueStream()
            .filter(each -> !each.at("/Network/Spec/Ingress").asBoolean())
            .map(each -> each.at("/Network/ID"))
            .toList();
    return now.services()
        .get(peer.name())
        .at("/Endpoint/VirtualIPs")
        .valueStream()
        .filter(each -> networks.contains(each.path("NetworkID")))
        .map(each -> Set.of(each.path("Addr").asText().replaceAll("/.*", "")))
        .toList();
  }

  private Fact ask(DatagramSocket socket, Service asker, Question question) {
    String value;
    try {
      Set<String> answer = resolve(socket, question);
      value =
          question.right().contains(answer)
              ? question.meaning()
              : answer + " for " + question.right();
    } catch (IOException e) {
      value = e.toString();
    }
    return new Fact(step, asker.name(), "name, " + question.kind(), value, question.meaning());
  }

  private static Set<String> resolve(DatagramSocket socket, Question question) throws IOException {
    Name name = Name.fromString(question.name(), Name.root);
    byte[] query = Message.newQuery(Record.newRecord(name, question.type(), DClass.IN)).toWire();
    socket.setSoTimeout(3_000);
    socket.send(new DatagramPacket(query, query.length, RESOLVER));
    DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
    socket.receive(packet);
    return new Message(packet.getData())
        .getSection(Section.ANSWER).stream().map(Record::rdataToString).collect(Collectors.toSet());
  }
}
