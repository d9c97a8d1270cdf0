package io.skep.agent;

import io.skep.agent.container.PayloadFiles;
import io.skep.agent.container.SingleWriterRule;
import io.skep.agent.container.StepResult;
import io.skep.agent.container.TaskPlan;
import io.skep.agent.container.TaskRecord;
import io.skep.agent.container.TaskSockets;
import io.skep.agent.container.TaskValidation;
import io.skep.agent.container.TaskVolumeCheck;
import io.skep.agent.container.TaskWork;
import io.skep.agent.data.VolumeDisk;
import io.skep.agent.data.VolumeGate;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.TmpfsDirectory;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.agent.store.StoredTask;
import io.skep.agent.volume.NodeVolumes;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskReport;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * An agent without actors: it uses the same plans, records, steps and session as the real agent,
 * but a simulation executes them one at a time. Its data on disk survives {@link #restart}.
 */
public final class SteppedAgent {
  private static final int BATCH = 4;

  /** Not used, as simulated tasks have no files. */
  private static final Path NOWHERE = Path.of("/nonexistent/skep-simulation");

  private final NodeId node;
  private final NodeDescription description;
  private final InMemoryEngine engine;
  private final InstantSource clock;
  private final ActorRef<AgentMessage> self;
  private final TreeMap<TaskId, StoredTask> disk = new TreeMap<>();
  private final TreeMap<TaskId, TaskRecord> records = new TreeMap<>();
  private final Set<TaskId> due = new HashSet<>();
  private final Set<TaskId> dropped = new HashSet<>();
  private VolumeDrivers drivers = VolumeDrivers.NONE;
  private NodeVolumes volumes;
  private TaskWork work;
  private @Nullable TaskVolumeCheck gate;
  private final Set<TaskId> held = new HashSet<>();
  private int lives;
  private DispatcherSession link;

  /**
   * Creates the agent of a node.
   *
   * @param self the reference under which managers reach it
   */
  public SteppedAgent(
      NodeId node,
      NodeDescription description,
      InMemoryEngine engine,
      InstantSource clock,
      ActorRef<AgentMessage> self) {
    this.node = node;
    this.description = description;
    this.engine = engine;
    this.clock = clock;
    begin();
    this.self = self;
    this.link = freshLink();
    link.updateDescription(description);
  }

  private void begin() {
    volumes = new NodeVolumes(drivers, engine, clock);
    work =
        new TaskWork(
            engine,
            ContainerNetworks.none(""),
            clock,
            new PayloadFiles(TmpfsDirectory.at(NOWHERE)),
            new TaskSockets(TmpfsDirectory.at(NOWHERE), null),
            volumes);
  }

  /** Gives its host drivers of cluster volumes. */
  public void install(VolumeDrivers installed) {
    drivers = installed;
    begin();
  }

  /** Leads its tasks through a gate of local volumes. */
  public void install(VolumeGate volumeGate, VolumeDisk volumeDisk) {
    gate = new TaskVolumeCheck(engine, volumeGate, volumeDisk);
  }

  /** Answers a question about a cluster volume. */
  public AgentAnswer answer(AgentQuestion question) {
    due.addAll(records.keySet());
    return question instanceof AgentQuestion.MountVolume mount
        ? volumes.mount(mount)
        : volumes.unmount((AgentQuestion.UnmountVolume) question, node);
  }

  private DispatcherSession freshLink() {
    return new DispatcherSession(node, self, BATCH, (long) lives++ << Integer.SIZE);
  }

  /** Restarts the agent with its data on disk. */
  public void restart() {
    begin();
    link = freshLink();
    records.clear();
    dropped.clear();
    disk.forEach((id, stored) -> records.put(id, TaskRecord.of(stored)));
    disk.values().forEach(stored -> stored.unreported().forEach(link::report));
    due.addAll(records.keySet());
    link.updateDescription(description);
  }

  /** Connects the agent to this dispatcher; null disconnects it. */
  public void connect(@Nullable ActorRef<DispatcherMessage> dispatcher) {
    link.connect(dispatcher);
  }

  /** Whether the agent is connected to this dispatcher. */
  public boolean isWith(ActorRef<DispatcherMessage> dispatcher) {
    return link.isConnectedTo(dispatcher);
  }

  /** Leaves the swarm: stops reporting and removes all tasks. */
  public void leave() {
    connect(null);
    dropped.addAll(records.keySet());
  }

  /** Sends a heartbeat, and the reports that were held back. */
  public void heartbeat(List<NodeCondition> conditions) {
    link.heartbeat(Instant.EPOCH, conditions, true);
    link.flushReports();
  }

  /** Repeats reports that were not acknowledged. */
  public void repeat() {
    link.resend();
  }

  /** Requests all assignments again. */
  public void refresh() {
    link.refresh();
  }

  /** Checks the containers. */
  public void look() {
    due.addAll(records.keySet());
    link.updateDescription(description);
    try {
      sweep();
    } catch (EngineException e) {
      if (!e.isTemporary()) {
        throw e;
      }
      // The engine did not respond: the next check sweeps.
    }
  }

  /** Removes the containers of unknown tasks. */
  private void sweep() {
    for (ContainerSummary container : engine.list(Map.of())) {
      TaskId task = new TaskId(container.labels().getOrDefault(TaskLabels.TASK_ID, "none"));
      if (!records.containsKey(task) && link.isRegistered()) {
        engine.remove(container.id());
      }
    }
  }

  /** Handles a message of a manager. */
  public void hear(AgentMessage message) {
    switch (message) {
      case AgentMessage.Assignments order -> obey(order);
      case AgentMessage.ReportsStored stored ->
          link.acknowledge(stored.batch()).forEach(report -> stored(report));
      case AgentMessage.Networks networks ->
          link.notifyNetworksApplied(
              new ContainerNetworks.AppliedState(networks.update().version(), List.of()));
      case AgentMessage.RegisterAgain again -> {
        if (link.isConnectedTo(again.dispatcher())) {
          connect(again.dispatcher());
        }
      }
      default -> throw new IllegalArgumentException("not for an agent: " + message);
    }
  }

  private void stored(TaskReport report) {
    TaskRecord record = records.get(report.id());
    if (record != null) {
      records.put(report.id(), record.withoutReport(report));
    }
  }

  private void obey(AgentMessage.Assignments order) {
    if (!link.accept(order)) {
      return;
    }
    Set<TaskId> all = new TreeSet<>();
    for (AssignedTask task : order.tasks()) {
      all.add(task.id());
      TaskRecord before = records.get(task.id());
      TaskRecord after =
          before == null ? TaskRecord.of(StoredTask.ofNewTask(task)) : before.withAssignment(task);
      after.lostReports(task).forEach(link::report);
      records.put(task.id(), after);
      disk.put(task.id(), after.toStoredTask());
      due.add(task.id());
    }
    order.dropped().forEach(this::drop);
    if (order.complete()) {
      Set.copyOf(records.keySet()).stream().filter(id -> !all.contains(id)).forEach(this::drop);
    }
  }

  private void drop(TaskId id) {
    if (records.containsKey(id)) {
      dropped.add(id);
    }
  }

  /** Returns the tasks for which there is something to do. */
  public List<TaskId> movable() {
    List<TaskId> movable = new ArrayList<>();
    records.forEach(
        (id, record) -> {
          if (dropped.contains(id) || canMove(id, record)) {
            movable.add(id);
          }
        });
    return movable;
  }

  private boolean canMove(TaskId id, TaskRecord record) {
    return switch (TaskPlan.next(record.task().desired(), record.state())) {
      case TaskPlan.Idle rest -> false;
      case TaskPlan.Start start -> due.contains(id);
      case TaskPlan.Inspect look -> due.contains(id);
      case TaskPlan.Prepare _ -> due.contains(id) || !held.contains(id);
      default -> true;
    };
  }

  /** Executes one step of a task. If the engine does not respond, the step can be repeated. */
  public void step(TaskId id) {
    TaskRecord record = records.get(id);
    if (record == null) {
      return;
    }
    due.remove(id);
    try {
      if (dropped.contains(id)) {
        work.remove(record.task());
        dropped.remove(id);
        records.remove(id);
        disk.remove(id);
        return;
      }
      note(id, record, seen(record));
    } catch (EngineException e) {
      if (!e.isTemporary()) {
        throw e;
      }
      due.add(id);
    }
  }

  private List<TaskStatus> seen(TaskRecord record) {
    AssignedTask task = record.task();
    return switch (TaskPlan.next(task.desired(), record.state())) {
      case TaskPlan.Idle rest -> List.of();
      case TaskPlan.EnterState enter -> enter(record, enter);
      case TaskPlan.Prepare prepare -> create(record);
      case TaskPlan.Start start -> start(record);
      case TaskPlan.Inspect look -> result(record, work.inspect(task, record.status()));
      case TaskPlan.ShutDown shutDown -> result(record, work.shutDown(task));
    };
  }

  private List<TaskStatus> create(TaskRecord record) {
    AssignedTask task = record.task();
    Optional<String> obstacle = gate == null ? Optional.empty() : gate.beforeCreate(task);
    var _ = obstacle.isPresent() ? held.add(task.id()) : held.remove(task.id());
    return obstacle
        .map(why -> waiting(record, why))
        .orElseGet(() -> result(record, work.create(task)));
  }

  private List<TaskStatus> waiting(TaskRecord record, String why) {
    return List.of(work.statuses().waiting(record.status(), why));
  }

  private List<TaskStatus> start(TaskRecord record) {
    Supplier<List<TaskStatus>> step =
        () -> result(record, work.start(record.task(), record.status()));
    AssignedTask task = record.task();
    if (record.status().hasStartedContainer()) {
      return step.get();
    }
    List<ContainerSummary> containers =
        SingleWriterRule.appliesTo(task) ? engine.list(Map.of()) : List.of();
    return new SingleWriterRule(id -> isWanted(new TaskId(id)), Set.of())
        .findBlocker(task, containers)
        .filter(_ -> engine.inspect(task.name()).filter(ContainerView::wasStarted).isEmpty())
        .map(found -> waiting(record, found.message()))
        .orElseGet(
            () -> gate == null ? step.get() : gate.start(task, step, why -> waiting(record, why)));
  }

  /** Whether the managers want this node to run the task, as far as it has heard. */
  public boolean isWanted(TaskId id) {
    TaskRecord record = records.get(id);
    return record != null
        && !dropped.contains(id)
        && !record.task().desired().isAfter(TaskState.COMPLETE);
  }

  private List<TaskStatus> enter(TaskRecord record, TaskPlan.EnterState enter) {
    AssignedTask task = record.task();
    Optional<String> refusal = TaskValidation.validate(task);
    due.add(task.id());
    return List.of(
        refusal.isPresent()
            ? work.statuses().invalidSpec(refusal.get())
            : work.statuses()
                .entered(enter.state(), enter.message(), record.status().containerStatus()));
  }

  private List<TaskStatus> result(TaskRecord record, StepResult result) {
    return result.unhealthy()
        ? work.stopUnhealthy(record.task(), record.status()).statuses()
        : result.statuses();
  }

  /** Stores the new state, and then reports it. */
  private void note(TaskId id, TaskRecord record, List<TaskStatus> seen) {
    List<TaskReport> fresh = record.newReports(seen);
    TaskRecord after = record.withReports(fresh);
    disk.put(id, after.toStoredTask());
    records.put(id, after);
    if (after.state() == TaskState.RUNNING) {
      due.remove(id);
    }
    for (TaskReport report : fresh) {
      if (report.isTransient(after.task().desired())) {
        link.queueReport(report);
      } else {
        link.report(report);
      }
    }
  }

  /** Whether the next step of a task leads to its start. */
  public boolean isToStart(TaskId id) {
    return isWanted(id) && TaskState.RUNNING.isAfter(records.get(id).state());
  }

  /** Whether a task that the agent knows has local volumes. */
  public boolean hasLocalVolumes(TaskId id) {
    return !LocalVolumes.writable(records.get(id).task().spec()).isEmpty();
  }

  /** Returns the state of a task, if the agent knows it. */
  public Optional<TaskState> state(TaskId id) {
    return Optional.ofNullable(records.get(id)).map(TaskRecord::state);
  }

  /** Returns all tasks that the agent knows. */
  public Set<TaskId> tasks() {
    return Set.copyOf(records.keySet());
  }
}
