package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.task.TaskCommand;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameCodec;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.state.SwarmView;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node gets the endpoints of the networks and ports that it needs, and no others. */
final class NetworkScopesTest {
  private static final List<String> OVERLAYS = List.of("front", "back", "third");

  private final FedSwarm swarm = new FedSwarm("n1", "n2", "n3");

  /** Runs the tasks t1 and t2 of a service on n1 and n2. */
  private void serve(int ports, String... networks) {
    List.of(networks).forEach(swarm::overlay);
    swarm.service("web", ports, List.of(networks));
    for (String number : List.of("1", "2")) {
      swarm.task("t" + number, "web", "n" + number);
      swarm.reaches("t" + number, TaskState.RUNNING);
    }
    swarm.send();
  }

  @Test
  void aNodeGetsANetworkBeforeItsFirstTaskAndLosesItAfterItsLast() {
    serve(0, "back");
    assertThat(swarm.knownTo("n3")).containsOnlyKeys("n1", "n2", "n3", "ingress", "back");
    swarm.task("t3", "web", "n3");
    assertThat(swarm.send().get("n3"))
        .hasExactlyElementsOfTypes(AgentMessage.Networks.class, AgentMessage.Assignments.class);
    stop("t3");
    assertThat(swarm.knownTo("n3")).containsKeys("web", "t1", "t2", "t3");
    swarm.reaches("t3", TaskState.SHUTDOWN);
    swarm.send();
    assertThat(swarm.knownTo("n3")).doesNotContainKeys("web", "t1", "t2", "t3");
  }

  @Test
  void theRoutingMeshTellsNoAddressesAndRepeatsNoPorts() {
    serve(10_000, "back");
    assertThat(swarm.knownTo("n3"))
        .containsEntry("t1", new TaskEndpoint("t1", "", List.of(), "web", "n1", Map.of(), true));
    swarm.task("t3", "web", "n1");
    assertThat(swarm.send()).containsOnlyKeys("n1", "n2");
    swarm.reaches("t3", TaskState.RUNNING);
    assertThat(swarm.send().values())
        .hasSize(3)
        .allSatisfy(
            got -> {
              NetworkUpdate update = ((AgentMessage.Networks) got.getFirst()).update();
              assertThat(FrameCodec.encode(new Frame.Networks(update))).hasSizeLessThan(400);
            });
  }

  private Map<String, List<AgentMessage>> stop(String task) {
    swarm.in(world -> world.task(task, new TaskCommand.SetDesiredState(TaskState.SHUTDOWN)));
    return swarm.send();
  }

  private boolean stopsOnceAppliedBy(String node) {
    swarm.applied(node);
    return swarm.send().containsKey("n1");
  }

  @Test
  void aStopWaitsOnlyForTheNodesInItsNetworks() {
    serve(0, "back");
    swarm.disconnect("n3");
    stop("t1");
    assertThat(stopsOnceAppliedBy("n1")).isFalse();
    assertThat(stopsOnceAppliedBy("n2")).isTrue();
  }

  @Test
  void aStopBehindAPublishedPortWaitsForAllNodes() {
    serve(1, "back");
    stop("t1");
    assertThat(stopsOnceAppliedBy("n1")).isFalse();
    assertThat(stopsOnceAppliedBy("n2")).isFalse();
    assertThat(stopsOnceAppliedBy("n3")).isTrue();
  }

  /** A node that was away when the last published service was removed kept its port for good. */
  @Test
  void aNodeThatReturnsForgetsTheLastPort() {
    serve(1);
    swarm.disconnect("n3");
    swarm.in(world -> world.service("web", new RemoveService()));
    swarm.send();
    swarm.connect("n3");
    swarm.send();
    assertThat(swarm.knownTo("n3")).containsOnlyKeys("n3");
  }

  @Test
  void aLargeSwarmTellsANewNetworkAndItsNodesOnlyToThoseInIt() {
    FedSwarm large = new FedSwarm(2, "n1", "n2", "n3");
    large.overlay("front");
    large.send();
    large.overlay("back");
    large.service("web", 0, List.of("back"));
    large.task("t1", "web", "n1");
    large.task("t2", "web", "n2");

    assertThat(large.send()).containsOnlyKeys("n1", "n2");
    assertThat(large.knownTo("n1"))
        .containsOnlyKeys("n1", "n2", "ingress", "back", "web", "t1", "t2");
    assertThat(large.knownTo("n3")).containsOnlyKeys("n3", "ingress");
  }

  @Test
  void aSwarmThatNeverHadAddressesTellsNothing() {
    assertThat(swarm.send().values().stream().flatMap(List::stream))
        .hasOnlyElementsOfType(AgentMessage.Assignments.class);
  }

  @Test
  @Tag("integration")
  void afterAnyEventsAndReconnectsANodeHasWhatItNeeds() {
    for (int seed = 0; seed < 60; seed++) {
      Random random = new Random(seed);
      int small = List.of(NetworkScopes.SMALL_SWARM_SIZE, 0, 4).get(seed % 3);
      FedSwarm played = new FedSwarm(small, "n1", "n2", "n3", "n4", "n5");
      OVERLAYS.forEach(played::overlay);
      for (int step = 0; step < 150; step++) {
        change(played, random, step);
        if (random.nextBoolean()) {
          played.send();
          for (String node : nodes(played).filter(played::isConnected).toList()) {
            Map<String, Object> needs = needs(played.view(), node, small);
            Map<String, Object> known = new TreeMap<>(played.knownTo(node));
            // A node keeps a network that it has left.
            known.keySet().removeIf(id -> OVERLAYS.contains(id) && !needs.containsKey(id));
            assertThat(known).as("seed %d, step %d, node %s", seed, step, node).isEqualTo(needs);
          }
        }
      }
    }
  }

  private static Stream<String> nodes(FedSwarm swarm) {
    return swarm.view().nodes().keySet().stream().map(NodeId::value);
  }

  private static void change(FedSwarm swarm, Random random, int step) {
    List<String> nodes = nodes(swarm).sorted().toList();
    String node = nodes.get(random.nextInt(nodes.size()));
    String network = OVERLAYS.get(random.nextInt(OVERLAYS.size()));
    List<String> networks = OVERLAYS.stream().filter(any -> random.nextInt(3) == 0).toList();
    Stream<String> services = swarm.view().services().keySet().stream().map(ServiceId::value);
    Stream<String> tasks = swarm.view().tasks().keySet().stream().map(TaskId::value);
    String container = "c" + random.nextInt(2);
    switch (random.nextInt(20)) {
      case 0 -> swarm.service("s" + step, random.nextInt(2), networks);
      case 1, 2 -> any(services, random, id -> swarm.service(id, random.nextInt(2), networks));
      case 3, 4, 5 -> any(services, random, id -> swarm.task("t" + step, id, node));
      case 6, 7, 8 -> any(tasks, random, id -> swarm.reaches(id, TaskState.RUNNING));
      case 9 -> any(tasks, random, id -> swarm.reaches(id, TaskState.FAILED));
      case 10, 11 -> {
        TaskCommand end =
            random.nextBoolean()
                ? new TaskCommand.RemoveTask()
                : new TaskCommand.SetDesiredState(TaskState.SHUTDOWN);
        any(tasks, random, id -> swarm.in(world -> world.task(id, end)));
      }
      case 12 -> {
        String address = swarm.free(new NetworkId(network)).address();
        var plain = new ContainerEndpoint(container, new NodeId(node), "c", List.of(), address);
        swarm.network(network, new NetworkEvent.ContainerAttached(plain));
      }
      case 13 -> swarm.network(network, new NetworkEvent.ContainerDetached(container));
      case 14 -> swarm.disconnect(node);
      case 15, 16, 17 -> swarm.connect(node);
      case 18 -> {
        NodeState state = random.nextBoolean() ? NodeState.DOWN : NodeState.READY;
        NodeStatus status = new NodeStatus(state, null, "192.0.2.1");
        swarm.in(world -> world.node(node, new NodeCommand.SetNodeStatus(status)));
      }
      default -> {
        if (step % 3 == 0) {
          swarm.newLeader();
        } else if (step % 3 == 1 && nodes.size() > 2) {
          swarm.in(world -> world.node(node, new NodeCommand.RemoveNode(true)));
        } else {
          any(services, random, id -> swarm.in(world -> world.service(id, new RemoveService())));
        }
      }
    }
  }

  private static void any(Stream<String> ids, Random random, Consumer<String> action) {
    List<String> all = ids.sorted().toList();
    if (!all.isEmpty()) {
      action.accept(all.get(random.nextInt(all.size())));
    }
  }

  /** The rule once more, by filtering everything. */
  private static Map<String, Object> needs(SwarmView view, String node, int small) {
    NetworkUpdate all = NetworkFeed.fullState(view);
    Map<String, Object> needs = new TreeMap<>();
    all.nodes().stream()
        .filter(each -> all.nodes().size() <= small || exchangeTraffic(all, node, each.id()))
        .forEach(each -> needs.put(each.id(), each));
    all.networks().stream()
        .filter(
            each ->
                all.nodes().size() <= small
                    || each.ingress()
                    || networksOf(all, node).contains(each.id()))
        .forEach(each -> needs.put(each.id(), each));
    Set<String> in = new HashSet<>();
    all.tasks().stream()
        .filter(task -> task.node().equals(node))
        .forEach(task -> in.addAll(task.addresses().keySet()));
    in.remove("ingress");
    Set<String> published = new HashSet<>();
    for (ServiceEndpoint each : all.services()) {
      var aliases = only(in, each.aliases());
      var vips = only(in, each.virtualIps());
      if (!each.ports().isEmpty()) {
        published.add(each.id());
      }
      if (!aliases.isEmpty() || published.contains(each.id())) {
        needs.put(
            each.id(),
            new ServiceEndpoint(each.id(), each.name(), vips, aliases, each.ports(), false));
      }
    }
    for (TaskEndpoint each : all.tasks()) {
      var addresses = only(in, each.addresses());
      boolean named = !addresses.isEmpty() || each.node().equals(node);
      if (named || (each.ready() && published.contains(each.service()))) {
        needs.put(
            each.id(),
            new TaskEndpoint(
                each.id(),
                named ? each.name() : "",
                named ? each.aliases() : List.of(),
                each.service(),
                each.node(),
                addresses,
                each.ready()));
      }
    }
    return needs;
  }

  private static <T> Map<String, T> only(Set<String> networks, Map<String, T> all) {
    Map<String, T> kept = new TreeMap<>(all);
    kept.keySet().retainAll(networks);
    return kept;
  }

  private static boolean exchangeTraffic(NetworkUpdate all, String one, String other) {
    Set<String> ones = networksOf(all, one);
    Set<String> others = networksOf(all, other);
    return one.equals(other)
        || ones.contains("ingress")
        || others.contains("ingress")
        || ones.stream().anyMatch(others::contains);
  }

  private static Set<String> networksOf(NetworkUpdate all, String node) {
    Set<String> networks = new HashSet<>();
    for (TaskEndpoint task : all.tasks()) {
      if (task.node().equals(node)) {
        networks.addAll(task.addresses().keySet());
        if (all.services().stream()
            .anyMatch(each -> each.id().equals(task.service()) && !each.ports().isEmpty())) {
          networks.add("ingress");
        }
      }
    }
    return networks;
  }
}
