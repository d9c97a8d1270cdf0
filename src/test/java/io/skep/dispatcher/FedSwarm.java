package io.skep.dispatcher;

import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.NetworkUpdate;
import io.skep.state.Endpoints;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.World;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;

/** A swarm without an orchestrator, whose agents only collect what their sessions send. */
final class FedSwarm {
  private final World world = new World();
  private final List<LoggedEvent> unsent = new ArrayList<>();
  private final Map<String, TestInbox<AgentMessage>> agents = new TreeMap<>();
  private final Map<String, Map<String, Object>> known = new HashMap<>();
  private final int small;
  private AgentSessions sessions;
  private SwarmView view = SwarmView.empty();
  private SwarmView followed = view;
  private int copied;

  /** Starts with the ingress network and these nodes, which are connected. */
  FedSwarm(String... nodes) {
    this(NetworkScopes.SMALL_SWARM_SIZE, nodes);
  }

  /** The same with another size up to which each node gets all others. */
  FedSwarm(int small, String... nodes) {
    this.small = small;
    this.sessions =
        new AgentSessions(
            1, new AssignmentBuilder(Sealed::base64), FailureDetectorSettings.defaults(), small);
    network("ingress", new NetworkEvent.NetworkCreated(NetworkSpec.initial().getFirst()));
    for (String node : nodes) {
      NodeDescription host = new NodeDescription("host-" + node, null, null, null, null);
      NodeStatus ready = new NodeStatus(NodeState.READY, null, "192.0.2.1");
      in(world -> world.node(node, new JoinNode(Specs.node("active"), host, ready, null)));
    }
    send();
    List.of(nodes).forEach(this::connect);
  }

  SwarmView view() {
    return view;
  }

  /** The events that {@link #send} has not passed on yet. */
  List<LoggedEvent> unsent() {
    return List.copyOf(unsent);
  }

  void in(Consumer<World> command) {
    command.accept(world);
    List<LoggedEvent> log = world.log();
    log.subList(copied, log.size()).forEach(each -> log(each.persistenceId(), each.recorded()));
    copied = log.size();
  }

  private void log(String entity, Recorded<?> recorded) {
    unsent.add(new LoggedEvent(view.index() + 1, entity, recorded));
    view = view.apply(unsent.getLast());
  }

  void network(String id, NetworkEvent event) {
    Meta meta = new Meta(Life.START, Principal.system("test"), Cause.event(1));
    log("network|" + id, new Recorded<>(meta, event));
  }

  void overlay(String id) {
    network(id, new NetworkEvent.NetworkCreated(overlaySpec(id, null)));
  }

  static NetworkSpec overlaySpec(String name, List<NetworkSpec.IpamPool> pools) {
    return new NetworkSpec(
        name, null, "overlay", null, false, true, false, false, null, null, pools, false, null);
  }

  /** Creates or updates a service with so many ports in the routing mesh. */
  void service(String id, int ports, List<String> networks) {
    TaskSpec task =
        Specs.task("alpine")
            .withNetworks(
                networks.stream().map(each -> new NetworkAttachment(each, null, null)).toList());
    List<PortConfig> published =
        LongStream.rangeClosed(1, ports)
            .mapToObj(port -> new PortConfig(null, "tcp", port, port, "ingress"))
            .toList();
    ServiceSpec spec =
        new ServiceSpec(
            id,
            Map.of(),
            task,
            Specs.service(id, 1).mode(),
            null,
            null,
            null,
            new EndpointSpec("vip", published));
    ServiceCommand command =
        view.service(new ServiceId(id))
            .<ServiceCommand>map(
                old -> new ServiceCommand.UpdateService(spec, old.value().revision()))
            .orElseGet(() -> new ServiceCommand.CreateService(spec));
    in(world -> world.service(id, command));
  }

  /** Creates a task and assigns it. */
  void task(String id, String service, String node) {
    ServiceId owner = new ServiceId(service);
    ServiceSpec spec = view.service(owner).orElseThrow().value().spec();
    TaskSpec task = spec.taskTemplate();
    TaskCreated created =
        new TaskCreated(
            owner, service, Map.of(), 1, null, 1, task, null, TaskState.RUNNING, null, null);
    List<AllocatedAddress> addresses =
        Endpoints.taskNetworks(task, spec, view.shared()).stream().map(this::free).toList();
    TaskCommand assign =
        new TaskCommand.AssignTask(
            new NodeId(node),
            status(TaskState.ASSIGNED),
            null,
            null,
            addresses,
            List.of(),
            List.of());
    in(world -> world.task(id, new TaskCommand.CreateTask(created)).task(id, assign));
  }

  AllocatedAddress free(NetworkId network) {
    return view.shared()
        .addresses()
        .nextFreeAddress(network, any -> false, Life.START)
        .orElseThrow();
  }

  void reaches(String task, TaskState state) {
    in(world -> world.task(task, new TaskCommand.SetTaskStatus(status(state))));
  }

  private static TaskStatus status(TaskState state) {
    return new TaskStatus(Life.START, state, "test", null, null, null);
  }

  /** Opens a session; the node keeps what it knows. */
  void connect(String node) {
    agents.put(node, TestInbox.create());
    sessions.open(new NodeId(node), agents.get(node).getRef(), followed, List.of());
  }

  void disconnect(String node) {
    agents.remove(node);
    sessions.close(new NodeId(node));
  }

  boolean isConnected(String node) {
    return agents.containsKey(node);
  }

  /** Ends all sessions. */
  void newLeader() {
    agents.clear();
    sessions =
        new AgentSessions(
            1, new AssignmentBuilder(Sealed::base64), FailureDetectorSettings.defaults(), small);
  }

  void applied(String node) {
    sessions.onNetworksApplied(new NodeId(node), agents.get(node).getRef(), followed.index());
  }

  /** Passes on the events since the last call as one batch; returns what each node has got. */
  Map<String, List<AgentMessage>> send() {
    sessions.applyChanges(followed, view, List.copyOf(unsent), Life.START);
    sessions.sendDelayedStops(view, Life.START);
    followed = view;
    unsent.clear();
    Map<String, List<AgentMessage>> got = new TreeMap<>();
    agents.forEach((node, agent) -> got.put(node, agent.getAllReceived()));
    got.values().removeIf(List::isEmpty);
    got.forEach((node, messages) -> messages.forEach(message -> receive(node, message)));
    return got;
  }

  private void receive(String node, AgentMessage message) {
    Map<String, Object> objects = knownTo(node);
    if (message instanceof AgentMessage.Networks(NetworkUpdate update)) {
      if (update.complete()) {
        objects.clear();
      }
      update.removed().forEach(objects::remove);
      update.nodes().forEach(each -> objects.put(each.id(), each));
      update.networks().forEach(each -> objects.put(each.id(), each));
      update.services().forEach(each -> objects.put(each.id(), each));
      update.tasks().forEach(each -> objects.put(each.id(), each));
    }
  }

  /** The objects that a node has collected, by id. */
  Map<String, Object> knownTo(String node) {
    return known.computeIfAbsent(node, key -> new TreeMap<>());
  }
}
