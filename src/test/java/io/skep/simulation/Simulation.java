package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A swarm in one thread, in which a user, the managers and the agents act in random order. */
public final class Simulation {
  private static final int LONGEST = 20_000;

  private final LiveView live = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(live);
  private final VirtualClock clock = new VirtualClock();
  private final RandomGenerator random;
  private final IdSource ids;
  private final SimulatedManagers managers;
  private final SimulatedAgents agents;
  private int checked;

  /** Creates a simulation in which this generator makes all decisions. */
  public Simulation(RandomGenerator random) {
    this.random = random;
    this.ids = new IdSource(random);
    this.managers = new SimulatedManagers(live, commands, clock, ids, random);
    this.agents = new SimulatedAgents(live, commands, clock, random);
  }

  /** Returns the present view. */
  public SwarmView view() {
    return live.current();
  }

  /** Returns the clock. */
  public VirtualClock clock() {
    return clock;
  }

  /** Returns the commands, with their log. */
  public InMemoryCommands commands() {
    return commands;
  }

  SimulatedAgents agents() {
    return agents;
  }

  SimulatedManagers managers() {
    return managers;
  }

  /** Returns the metadata for a user's command. */
  public Meta user() {
    return new Meta(
        clock.instant(), Principal.user("root", 0), Cause.command(ids.next(), "a test"));
  }

  /** Adds a node. */
  public NodeId join(String hostname, long cpus, Map<String, String> labels) {
    NodeId id = new NodeId(ids.next());
    commands.node(
        id,
        new NodeCommand.JoinNode(
            Specs.node("active", labels),
            Specs.description(hostname, cpus),
            Specs.status(true),
            null),
        user());
    return id;
  }

  /** Creates a service. */
  public ServiceId create(ServiceSpec spec) {
    ServiceId id = new ServiceId(ids.next());
    commands.service(id, new ServiceCommand.CreateService(spec), user());
    return id;
  }

  /** Updates a service. */
  public void update(ServiceId id, ServiceSpec spec) {
    commands.service(id, new ServiceCommand.UpdateService(spec, service(id).revision()), user());
  }

  /** Rolls a service back to its previous spec. */
  public void rollBack(ServiceId id) {
    commands.service(
        id,
        new ServiceCommand.RollBackService(
            service(id).revision(),
            new UpdateStatus(
                "rollback_started", clock.instant(), null, "manually requested rollback")),
        user());
  }

  /** Removes a service. */
  public void remove(ServiceId id) {
    commands.service(id, new ServiceCommand.RemoveService(), user());
  }

  /** Changes the availability of a node. */
  public void availability(NodeId id, String availability) {
    Node node = view().node(id).orElseThrow().value();
    commands.node(
        id,
        new NodeCommand.UpdateNode(
            Specs.node(availability, Objects.requireNonNullElse(node.spec().labels(), Map.of())),
            node.revision()),
        user());
  }

  /** Changes the labels of a node. */
  public void relabel(NodeId id, Map<String, String> labels) {
    Node node = view().node(id).orElseThrow().value();
    commands.node(
        id,
        new NodeCommand.UpdateNode(
            Specs.node(Objects.requireNonNull(node.spec().availability()), labels),
            node.revision()),
        user());
  }

  /** Removes a node. */
  public void expel(NodeId id) {
    commands.node(id, new NodeCommand.RemoveNode(true), user());
  }

  /** Sets whether a node is up. */
  public void up(NodeId id, boolean up) {
    commands.node(id, new NodeCommand.SetNodeStatus(Specs.status(up)), user());
  }

  /** Lets a node leave: it stops its tasks first. */
  public void leaving(NodeId id) {
    NodeStatus status = new NodeStatus(NodeState.DISCONNECTED, null, null);
    commands.node(id, new NodeCommand.SetNodeStatus(status), user());
  }

  /** Returns the service, which must exist. */
  public Service service(ServiceId id) {
    return view().service(id).orElseThrow().value();
  }

  /** Returns the tasks of a service, the oldest first. */
  public List<Task> tasks(ServiceId id) {
    return view().tasksOf(id).stream()
        .map(task -> view().tasks().get(task))
        .filter(Objects::nonNull)
        .sorted(Comparator.comparingLong(Versioned::createdIndex))
        .map(Versioned::value)
        .toList();
  }

  /** Returns a random task, if there is one. */
  public Optional<TaskId> anyTask() {
    List<TaskId> all = view().tasks().keySet().stream().sorted().toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  /** Executes one step of a manager or an agent, or advances the clock. */
  public boolean step() {
    boolean managersFirst = random.nextInt(3) > 0;
    boolean done =
        managersFirst ? managers.step() || agents.step() : agents.step() || managers.step();
    check();
    return done;
  }

  /** Returns all events of a service, its tasks and the nodes, one short line each. */
  String story(ServiceId service) {
    Set<String> ids = new HashSet<>(Set.of(service.value()));
    StringBuilder lines = new StringBuilder("\n");
    for (LoggedEvent event : commands.log()) {
      if (event.recorded().event() instanceof TaskEvent.TaskCreated created
          && created.serviceId().equals(service)) {
        ids.add(event.id());
      }
      if (ids.contains(event.id()) || event.kind() == EntityKind.NODE) {
        String cause = event.recorded().meta().cause().value();
        lines
            .append(event.index())
            .append(' ')
            .append(Duration.between(VirtualClock.START, event.recorded().meta().time()))
            .append(' ')
            .append(cause, 0, Math.min(14, cause.length()))
            .append(' ')
            .append(event.id(), 0, 4)
            .append(' ')
            .append(shorten(event.recorded().event().toString()))
            .append('\n');
      }
    }
    return lines.toString();
  }

  /** Removes unset fields and the details of containers. */
  private static String shorten(String event) {
    return event
        .replaceAll("[a-zA-Z]+=(null|false|0|\\{\\}|\\[\\])(, )?", "")
        .replaceAll("(serviceId|serviceName|containerStatus|timestamp)=[^,]*, ", "")
        .replaceAll("(description|portStatus)=.*", "");
  }

  /** Checks the conditions that must always hold. */
  public void check() {
    int size = commands.size();
    if (size == checked) {
      return;
    }
    commands.log().subList(checked, size).forEach(Invariants::everyEventHasOneEarlierCause);
    checked = size;
    Invariants.atMostOneRunnableTaskPerSlot(view(), this::story);
    Invariants.noNodeIsOvercommitted(view());
    Invariants.restartsStayWithinAttempts(view());
  }

  /**
   * Runs managers and agents, and advances the clock, until there is nothing to do within this
   * time.
   */
  public void settle(Duration within) {
    Instant end = clock.instant().plus(within);
    for (int steps = 0; steps < LONGEST; steps++) {
      if (step()) {
        clock.advance(Duration.ofMillis(random.nextInt(20)));
        continue;
      }
      Optional<Instant> wake = managers.nextWake();
      if (wake.isEmpty() || wake.get().isAfter(end)) {
        return;
      }
      clock.advanceTo(wake.get());
    }
    assertThat(LONGEST).as("the swarm settles within so many steps").isZero();
  }

  /** Runs managers and agents without advancing the clock. */
  public void run() {
    for (int steps = 0; steps < LONGEST; steps++) {
      if (!step()) {
        return;
      }
    }
    assertThat(LONGEST).as("the swarm is still within so many steps").isZero();
  }
}
