package io.skep.bench;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Cause;
import io.skep.model.ClusterId;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.TlsInfo;
import io.skep.state.LoggedEvent;
import io.skep.state.World;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.UnaryOperator;

/**
 * The endless history of a swarm whose tasks fail and are replaced, ten events each time. The swarm
 * has 10 nodes, 50 services of 4 replicas, and keeps the last 5 tasks of each, 1000 in all.
 */
public final class CrashLoops implements Iterator<LoggedEvent> {
  static final int SERVICES = 50;
  private static final int SLOTS = 4;
  static final int NODES = 10;
  private static final int KEPT = 5;
  private static final Duration STEP = Duration.ofMillis(3_000);

  private final Queue<LoggedEvent> ready = new ArrayDeque<>();
  private final UnaryOperator<Instant> clock;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long index;
  private long round;

  /** Creates a swarm with nodes and services, but without tasks. */
  public CrashLoops() {
    this(before -> before.plus(STEP));
  }

  /** The same with the time of each event from a clock, which is told that of the one before. */
  CrashLoops(UnaryOperator<Instant> clock) {
    this.clock = clock;
    World world = new World();
    Sealed sealed = new Sealed("x");
    world.swarm(
        new ClusterCommand.InitializeSwarm(
            new ClusterEvent.SwarmInitialized(
                new ClusterId("swarm1"),
                Specs.swarm("a"),
                new TlsInfo(null, null, null),
                sealed,
                sealed,
                sealed,
                null,
                24,
                4789)));
    for (int node = 0; node < NODES; node++) {
      NodeStatus status = new NodeStatus("ready", null, "10.0.0." + node);
      world.node("n" + node, new NodeCommand.JoinNode(Specs.node("active"), null, status, null));
    }
    for (int service = 0; service < SERVICES; service++) {
      world.service(
          id(service), new ServiceCommand.CreateService(Specs.service("web" + service, SLOTS)));
    }
    ready.addAll(world.log());
    index = ready.size();
  }

  static String id(int service) {
    return "service" + service;
  }

  @Override
  public boolean hasNext() {
    return true;
  }

  @Override
  public LoggedEvent next() {
    if (ready.isEmpty()) {
      replace(round++);
    }
    return ready.remove();
  }

  private void replace(long number) {
    int slot = (int) (number % (SERVICES * SLOTS));
    long attempt = number / (SERVICES * SLOTS);
    int service = slot / SLOTS;
    NodeId node = new NodeId("n" + number % NODES);
    TaskId old = attempt == 0 ? null : task(slot, attempt - 1);
    if (old != null) {
      tell(old, new TaskEvent.TaskStatusChanged(status(TaskState.FAILED)));
      tell(old, new TaskEvent.TaskDesired(TaskState.SHUTDOWN));
    }
    TaskId made = task(slot, attempt);
    tell(
        made,
        new TaskEvent.TaskCreated(
            new ServiceId(id(service)),
            "web" + service,
            Map.of(),
            slot % SLOTS + 1,
            null,
            1,
            Specs.task("alpine"),
            null,
            TaskState.RUNNING,
            null,
            old));
    tell(made, new TaskEvent.TaskAssigned(node, status(TaskState.ASSIGNED), null));
    for (TaskState state :
        List.of(TaskState.ACCEPTED, TaskState.PREPARING, TaskState.STARTING, TaskState.RUNNING)) {
      tell(made, new TaskEvent.TaskStatusChanged(status(state)));
    }
    if (attempt >= KEPT) {
      tell(task(slot, attempt - KEPT), new TaskEvent.TaskRemoved());
    }
  }

  private static TaskId task(int slot, long attempt) {
    return new TaskId("task" + slot + "x" + attempt);
  }

  private TaskStatus status(TaskState state) {
    return new TaskStatus(now, state, state.toString(), null, null, null);
  }

  private void tell(TaskId task, TaskEvent event) {
    now = clock.apply(now);
    Meta meta = new Meta(now, Principal.system("orchestrator"), Cause.event(Math.max(1, index)));
    ready.add(new LoggedEvent(++index, "task|" + task, new Recorded<>(meta, event)));
  }
}
