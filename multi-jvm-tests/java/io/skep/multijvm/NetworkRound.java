package io.skep.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.multijvm.traffic.Attempt.Way;
import io.skep.multijvm.traffic.Excuse;
import io.skep.multijvm.traffic.Gone;
import io.skep.multijvm.traffic.Traffic;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import io.skep.testbed.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * What a fault may touch, and the record of what it may cost.
 *
 * @param services how many services a fault may create and remove
 */
record NetworkRound(Swarm swarm, RandomGenerator random, Traffic traffic, int services) {

  /** An update of all tasks takes minutes on a machine that is busy. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** How long clients may still be led to a node after it is shown as not ready. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** How long clients may still be led to a task whose container has ended. */
  private static final long NOTICE_MILLIS = 5_000;

  /** Longer than a client waits for a connection. */
  private static final long WATCHED_MILLIS = 8_000;

  /** A web server that says which task it is. */
  private static final String SERVER =
      """
      mkdir /w
      echo "$WHO" > /w/who
      httpd -p 80 -h /w
      trap 'exit 0' TERM
      while :; do sleep 1000 & wait $!; done
      """;

  Member anyHost() {
    List<Member> members = swarm.members();
    return members.get(random.nextInt(members.size()));
  }

  /** The leader in half of the cases, as then no leader or a new one has to notice the fault. */
  Member leaderOrAnyHost() {
    return random.nextBoolean() ? swarm.leader() : anyHost();
  }

  /** Lets a fault last; the clients go on meanwhile. */
  void lasts(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Does something during which, and shortly after which, some attempts may fail. */
  void excused(Set<Way> ways, Set<String> hosts, Runnable fault) {
    long from = System.nanoTime();
    try {
      fault.run();
    } finally {
      traffic.add(new Excuse(from, System.nanoTime() + GRACE_NANOS, ways, hosts));
    }
  }

  /**
   * Takes a host away for some time. Clients elsewhere may notice it until the managers show that
   * it is not ready, and no longer.
   */
  void without(Member host, Consumer<Member> fault, long millis, Consumer<Member> healing) {
    Set<String> there = tasksOn(host);
    excused(
        Excuse.ALL,
        Set.of(host.name()),
        () -> {
          excused(
              Excuse.ALL,
              Set.of(),
              () -> {
                fault.accept(host);
                await(host.name() + " to be missed", () -> isMissed(host));
              });
          long known = System.nanoTime() + GRACE_NANOS;
          lasts(millis);
          traffic.add(new Gone(known, System.nanoTime(), there, Set.of(host.name())));
          healing.accept(host);
          awaitWell();
        });
  }

  /**
   * Ends the task of a host. Clients may notice that for five seconds, and no longer.
   *
   * @param healing follows when they have had time to show that
   */
  void loses(Set<String> task, Runnable fault, Runnable healing) {
    long from = System.nanoTime();
    fault.run();
    long known = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(NOTICE_MILLIS);
    traffic.add(new Excuse(from, known, Excuse.ALL, Set.of()));
    lasts(NOTICE_MILLIS + WATCHED_MILLIS);
    traffic.add(new Gone(known, System.nanoTime(), task, Set.of()));
    healing.run();
  }

  /** From now on, no client may hear of these tasks. */
  void gone(Set<String> tasks) {
    traffic.add(new Gone(System.nanoTime(), Long.MAX_VALUE, tasks, Set.of()));
  }

  private boolean isMissed(Member host) throws IOException {
    return swarm.nodes(other(host)).stream()
        .anyMatch(node -> node.host().equals(host.name()) && !node.isReady());
  }

  private Member other(Member host) {
    return swarm.managers().stream().filter(each -> !each.equals(host)).findFirst().orElseThrow();
  }

  interface Condition {
    boolean holds() throws IOException;
  }

  static void await(String what, Condition condition) {
    Wait.await(what).ignoreException(IOException.class).until(condition::holds);
  }

  /** Waits until all nodes are well, and each has a ready task and a client. */
  void awaitWell() {
    await(
        "a swarm that is well",
        () -> {
          List<Node> nodes = swarm.nodes(swarm.leader());
          Set<String> running = new HashSet<>();
          for (JsonNode task : running()) {
            running.add(task.path("NodeID").asText());
          }
          return nodes.stream().allMatch(Node::isWell)
              && running.size() == swarm.members().size()
              && swarm.members().stream().allMatch(NetworkRound::hasClient);
        });
  }

  private static boolean hasClient(Member member) {
    String[] running = {"inspect", "-f", "{{.State.Running}}", NetworkClients.CONTAINER};
    return member.host().docker().run(running).out().strip().equals("true");
  }

  private List<JsonNode> running() throws IOException {
    List<JsonNode> running = new ArrayList<>();
    Api api = swarm.api(swarm.leader());
    for (JsonNode task : api.list("/tasks", "service", NetworkClients.SERVICE)) {
      if ("running".equals(task.at("/Status/State").asText())
          && "running".equals(task.path("DesiredState").asText())) {
        running.add(task);
      }
    }
    return running;
  }

  /** The ids of the tasks that run. */
  Set<String> tasks() {
    Set<String> ids = new HashSet<>();
    await(
        "a list of tasks",
        () -> {
          running().forEach(task -> ids.add(task.path("ID").asText()));
          return true;
        });
    return ids;
  }

  /** The ids and addresses of the tasks on a host. */
  Set<String> tasksOn(Member host) {
    Set<String> there = new HashSet<>();
    await(
        "a list of tasks",
        () -> {
          String node = swarm.node(swarm.leader(), host.name()).map(Node::id).orElse("");
          for (JsonNode task : running()) {
            if (node.equals(task.path("NodeID").asText())) {
              there.add(task.path("ID").asText());
              for (JsonNode attachment : task.path("NetworksAttachments")) {
                there.add(attachment.at("/Addresses/0").asText().split("/", 2)[0]);
              }
            }
          }
          return true;
        });
    return there;
  }

  /** Gives a command to the leader. */
  void order(String... words) {
    new DockerCli(swarm.leader().api(), PATIENCE).ok(words);
  }

  /** Creates a service that says which task answers. */
  void serve(String name, String... options) {
    List<String> words = new ArrayList<>(List.of("service", "create", "-q", "--detach"));
    words.addAll(List.of("--name", name, "--env", "WHO={{.Service.Name}} {{.Task.ID}}"));
    words.addAll(List.of(options));
    words.addAll(List.of("busybox", "sh", "-c", SERVER));
    order(words.toArray(String[]::new));
  }

  /** Removes a network as soon as no task is in it any more. */
  void removeNetwork(String name) {
    Member leader = swarm.leader();
    await(
        "network " + name + " to be free",
        () -> {
          Ran ran = swarm.docker(leader).run("network", "rm", name);
          return ran.exit() == 0 || ran.err().contains("not found");
        });
  }
}
