package io.skep.multijvm.names;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.multijvm.names.Question.Transport;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * Asks for the names of {@link NamedContainers} from several containers on each host. Ids and
 * addresses, which differ between swarms, are replaced by words such as {@code mq.1@back}.
 */
final class NameSurvey {

  private static final List<String> TYPES =
      List.of("A", "AAAA", "MX", "TXT", "SRV", "CNAME", "SOA");
  private static final String NAMES =
      """
      mq MQ queue either mq-1 mq-2 mq.1 db rr round pool post letters mail mail.example.test
      on-h0 on-h1 multi far moved broker1 idle idle-rr ended ended-1 starting starting-1
      sick sick-1 friends host0 host1 before stopped created late-host late-alias
      to-rr to-plain to-mq back h0 _http._tcp.mq unknown www.example.test
      """;

  private final Set<Question> questions = new LinkedHashSet<>();
  private final Map<String, NetworkNamespace> clients = new TreeMap<>();
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>(Map.of(NamedContainers.LONG_NAME, "many"));

  NameSurvey(DockerCli manager, List<EngineHost> hosts) throws IOException {
    NAMES.lines().flatMap(line -> Stream.of(line.split(" "))).forEach(this::name);
    for (Transport transport : Transport.values()) {
      questions.add(new Question(NamedContainers.LONG_NAME, "A", transport));
    }
    Map<String, String> networks = new HashMap<>();
    inspect(manager, "network")
        .forEach(each -> networks.put(each.path("Id").asText(), each.path("Name").asText()));
    for (JsonNode service : inspect(manager, "service")) {
      for (JsonNode vip : service.at("/Endpoint/VirtualIPs")) {
        address(
            vip.path("Addr").asText().split("/")[0],
            "vip:"
                + service.at("/Spec/Name").asText()
                + "@"
                + networks.get(vip.path("NetworkID").asText()));
      }
    }
    for (EngineHost host : hosts) {
      inspect(host.docker(), "container").forEach(each -> container(host, each));
    }
  }

  private static JsonNode inspect(DockerCli docker, String kind) throws IOException {
    String all = String.join(" ", docker.lines(kind, "ls", "-q"));
    return new ObjectMapper().readTree(docker.ok((kind + " inspect " + all).split(" ")));
  }

  private void container(EngineHost host, JsonNode container) {
    String name = container.path("Name").asText().substring(1);
    String id = container.path("Id").asText().substring(0, 12);
    String word =
        container.at("/Config/Labels").has("unnamed")
            ? "unnamed"
            : name.replaceFirst("\\.\\w{25}$", "").replaceFirst("\\w{25}$", host.name());
    ids.put(name, name.contains(".") ? word + ".ID" : word);
    ids.put(id, "id:" + word);
    if (!word.startsWith("many")) {
      name(name);
      name(id);
    }
    container
        .at("/NetworkSettings/Networks")
        .forEachEntry(
            (network, endpoint) -> {
              // Swarm's engines do not show this network among those of a container.
              if (!network.equals("docker_gwbridge")) {
                address(endpoint.path("IPAddress").asText(), word + "@" + network);
              }
            });
    if (word.matches("(client|dots|plain|late|left).*")) {
      clients.put(word, NetworkNamespace.ofContainer(host, id));
    }
  }

  private void name(String name) {
    TYPES.forEach(type -> questions.add(new Question(name, type, Transport.UDP)));
    questions.add(new Question(name, "A", Transport.TCP));
    for (String form : List.of("tasks.%s", "%s.back", "%s.BACK", "%s.admin", "tasks.%s.back")) {
      questions.add(new Question(form.formatted(name), "A", Transport.UDP));
    }
  }

  private void address(String address, String word) {
    if (!address.isEmpty()) {
      String plain = InetAddress.ofLiteral(address).getHostAddress();
      addresses.put(plain, word);
      questions.add(new Question(plain, "PTR", Transport.UDP));
    }
  }

  /** Returns the answers by client, transport, type and name, as in {@code late UDP A mq-1}. */
  SortedMap<String, String> answers() {
    SortedMap<String, String> answers = new TreeMap<>();
    clients.forEach(
        (client, namespace) -> answers.putAll(Question.within(namespace, () -> answers(client))));
    return answers;
  }

  private Map<String, String> answers(String client) throws IOException {
    Map<String, String> answers = new HashMap<>();
    for (Question each : questions) {
      String key =
          String.join(" ", client, each.transport().name(), each.type(), words(each.name()));
      try {
        answers.put(key, words(each.ask()));
      } catch (IOException e) {
        throw new IOException("no answer: " + key, e);
      }
    }
    return answers;
  }

  private String words(Message answer) {
    List<Record> records = answer.getSection(Section.ANSWER);
    if (records.isEmpty()) {
      return Rcode.string(answer.getRcode());
    }
    return answer.getHeader().getFlag(Flags.TC)
        ? "some, and truncated"
        : records.stream()
            .map(each -> words(each.rdataToString()))
            .sorted()
            .collect(Collectors.joining(" "));
  }

  private String words(String text) {
    String words = addresses.getOrDefault(text, text);
    for (Map.Entry<String, String> id : ids.entrySet()) {
      words = words.replace(id.getKey(), id.getValue());
    }
    return words;
  }
}
