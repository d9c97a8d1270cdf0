package io.skep.simulation;

import io.skep.agent.SteppedAgent;
import io.skep.agent.data.VolumeDisk;
import io.skep.agent.data.VolumeGate;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.memory.Call;
import io.skep.agent.memory.Fault;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.DispatcherMessage;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** A host with an engine in memory, an agent, and a connection to the leader. */
final class SimulatedNode {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration NOTICED = Duration.ofSeconds(25);
  private static final int REPEAT = 3;
  private static final int REFRESH = 20;

  private final NodeId id;
  private final Timeline time;
  private final Chance chance;
  private final InMemoryEngine engine;
  private final SteppedAgent agent;
  private @Nullable SimulatedLeader leader;
  private @Nullable ActorRef<DispatcherMessage> toLeader;
  private boolean reachable = true;
  private boolean on = true;
  private boolean gone;
  private boolean stepping;
  private int ticks;
  private final Set<TaskId> unkillable = new HashSet<>();
  private NodeCondition.@Nullable Type sickness;
  private Instant sickSince = Instant.EPOCH;
  private Runnable stepped = () -> {};

  SimulatedNode(
      NodeId id, NodeDescription description, Timeline time, Chance chance, Wire.Weather weather) {
    this.id = id;
    this.time = time;
    this.chance = chance;
    this.engine = Images.all(new InMemoryEngine(time));
    Wire<AgentMessage> self = new Wire<>(time, chance, weather, this::hear);
    this.agent = new SteppedAgent(id, description, engine, time, self);
    time.after(chance.millis(1000), this::tick);
  }

  NodeId id() {
    return id;
  }

  /** Whether the host has a network connection. */
  boolean isReachable() {
    return reachable && on && !gone;
  }

  /** Whether the host is switched off. */
  boolean isOff() {
    return !on;
  }

  boolean isGone() {
    return gone;
  }

  private void hear(AgentMessage message) {
    if (isReachable()) {
      agent.hear(message);
      stepSoon();
    }
  }

  /** Connects to this leader; null if there is none. */
  void follow(@Nullable SimulatedLeader next) {
    leader = next;
  }

  private void tick() {
    if (gone) {
      return;
    }
    if (on) {
      engine.tick();
      seekLeader();
      agent.look();
      agent.heartbeat(conditions());
      ticks++;
      if (ticks % REPEAT == 0) {
        agent.repeat();
      }
      if (ticks % REFRESH == 0) {
        agent.refresh();
      }
      stepSoon();
    }
    time.after(TICK, this::tick);
  }

  private void seekLeader() {
    SimulatedLeader now = leader;
    if (now == null) {
      if (toLeader != null) {
        toLeader = null;
        agent.connect(null);
      }
      return;
    }
    ActorRef<DispatcherMessage> to = now.wireFrom(this);
    if (!Objects.equals(to, toLeader)) {
      toLeader = to;
      agent.connect(to);
    }
  }

  /** A hung engine answers no step. Without a disk, containers can only be watched and stopped. */
  private List<TaskId> movable() {
    if (sickness == NodeCondition.Type.ENGINE_UNAVAILABLE) {
      return List.of();
    }
    boolean lacksDisk =
        sickness == NodeCondition.Type.DISK_FULL || sickness == NodeCondition.Type.DISK_READ_ONLY;
    return agent.movable().stream()
        .filter(task -> !lacksDisk || !agent.isToStart(task))
        .filter(task -> !unkillable.contains(task) || agent.isWanted(task))
        .toList();
  }

  /** The node notices its sickness as late as a real one may. */
  private List<NodeCondition> conditions() {
    return sickness == null || time.instant().isBefore(sickSince.plus(NOTICED))
        ? List.of()
        : List.of(sickness.withMessage("simulated"));
  }

  /** Gives the host a sickness, or with null ends it; its containers keep running. */
  void sickWith(NodeCondition.@Nullable Type type) {
    if (type != sickness) {
      sickness = type;
      sickSince = time.instant();
    }
    stepSoon();
  }

  /** Lets the stop of one of its containers hang, until {@link #heal}. */
  void holdOne() {
    List<ContainerView> running = running();
    if (!running.isEmpty()) {
      unkillable.add(task(chance.oneOf(running)));
    }
  }

  void heal() {
    unkillable.clear();
    sickWith(null);
  }

  private static TaskId task(ContainerView container) {
    return new TaskId(container.labels().getOrDefault("com.docker.swarm.task.id", "none"));
  }

  /** All services of a story that have a volume have the same one. */
  private void checkOneWriter(TaskId started) {
    Map<TaskId, String> slots = new HashMap<>();
    running().forEach(each -> slots.put(task(each), each.name().replaceFirst("\\.\\w+$", "")));
    for (TaskId stuck : unkillable) {
      Laws.hold(
          "a slot has one writer on its volume",
          agent.isWanted(stuck)
              || !slots.containsKey(stuck)
              || !slots.get(stuck).equals(slots.get(started)),
          started,
          stuck);
    }
  }

  private void stepSoon() {
    if (!stepping && on && !movable().isEmpty()) {
      stepping = true;
      time.after(chance.millis(200), this::step);
    }
  }

  private void step() {
    stepping = false;
    if (!on || gone) {
      return;
    }
    List<TaskId> movable = movable();
    if (!movable.isEmpty()) {
      TaskId task = chance.oneOf(movable);
      boolean mayStart =
          !unkillable.isEmpty()
              && agent.hasLocalVolumes(task)
              && running().stream().noneMatch(each -> task(each).equals(task));
      agent.step(task);
      if (mayStart) {
        checkOneWriter(task);
      }
      stepped.run();
      stepSoon();
    }
  }

  /**
   * Gives the host drivers of cluster volumes.
   *
   * @param watcher runs after each step of a task
   */
  void install(VolumeDrivers drivers, Runnable watcher) {
    agent.install(drivers);
    stepped = watcher;
  }

  /** Leads the host's tasks through a gate of local volumes. */
  void install(VolumeGate gate, VolumeDisk disk) {
    agent.install(gate, disk);
  }

  /** Answers a question about a cluster volume, which has arrived. */
  AgentAnswer answer(AgentQuestion question) {
    AgentAnswer answer = agent.answer(question);
    stepSoon();
    return answer;
  }

  /** Breaks or restores the network connection. */
  void reachable(boolean now) {
    reachable = now;
  }

  /** Switches the host off; all containers end. */
  void powerOff() {
    on = false;
    engine.disconnect(true);
  }

  /** Switches the host on again, with its data on disk. */
  void powerOn() {
    if (!on) {
      on = true;
      engine.reconnect();
      toLeader = null;
      agent.restart();
      stepSoon();
    }
  }

  /** Restarts the agent's process; containers keep running. */
  void restartAgent() {
    if (on && !gone) {
      toLeader = null;
      agent.restart();
      stepSoon();
    }
  }

  /** Leaves the swarm in an orderly way. */
  void leave() {
    if (toLeader != null) {
      toLeader.tell(new DispatcherMessage.Leave(id));
    }
    gone = true;
    engine.disconnect(true);
  }

  /** Handles its removal from the swarm; the host is switched off. */
  void expelled() {
    gone = true;
    engine.disconnect(true);
  }

  /** Ends one of its containers unexpectedly. */
  void crashOne() {
    List<ContainerView> running = running();
    if (!running.isEmpty()) {
      engine.crash(chance.oneOf(running).name(), 1);
    }
  }

  /** Makes the next responses of the engine fail. */
  void troubleEngine() {
    for (int i = 0; i <= chance.below(3); i++) {
      engine.failNext(
          chance.any(Call.Operation.values()), chance.any(Fault.NOT_HEARD, Fault.ANSWER_LOST));
    }
  }

  /** Returns the running containers. */
  List<ContainerView> running() {
    return on
        ? engine.containers().stream()
            .filter(each -> each.phase() == ContainerView.Phase.RUNNING)
            .toList()
        : List.of();
  }

  InMemoryEngine engine() {
    return engine;
  }
}
