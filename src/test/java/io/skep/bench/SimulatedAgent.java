package io.skep.bench;

import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.TaskReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * An agent without containers. It reports each state that a real one does, with pauses for the
 * engine, and confirms what it is told of the networks.
 */
final class SimulatedAgent extends AbstractBehavior<AgentMessage> {
  /** What one agent has reached; other threads may read it. */
  static final class Progress {
    /** The tasks for which the leader has confirmed that it stored them as running. */
    final Set<TaskId> running = ConcurrentHashMap.newKeySet();

    /** The term of the last leader with which the agent has registered; 0 before the first. */
    volatile long term;

    /** How many tasks the agent was told to stop. */
    final AtomicLong stopped = new AtomicLong();

    /** How many nodes, networks, services and tasks the updates of the networks have named. */
    final AtomicLong entries = new AtomicLong();
  }

  private enum Tick implements AgentMessage {
    HEARTBEAT,
    RELEASE
  }

  /** The engine has done a step for a task, which may go on to this state. */
  private record Stepped(TaskId task, TaskState reached) implements AgentMessage {}

  /** What a task has reported last, and what is wanted of it. */
  private static final class Course {
    TaskState state = TaskState.ASSIGNED;
    TaskState desired = TaskState.ASSIGNED;
    long cause;
    boolean busy;
  }

  private static final Duration ENGINE = Duration.ofMillis(250);
  private static final List<TaskState> STATES =
      List.of(
          TaskState.ACCEPTED,
          TaskState.PREPARING,
          TaskState.READY,
          TaskState.STARTING,
          TaskState.RUNNING);

  private final Map<TaskId, Course> courses = new HashMap<>();
  private final NodeId node;
  private final NodeDescription description;
  private final Progress progress;
  private final Duration heartbeat;
  private final List<TaskReport> waiting = new ArrayList<>();
  private List<TaskReport> sent = List.of();
  private long batch;
  private boolean due;
  private final TimerScheduler<AgentMessage> timers;
  private ActorRef<DispatcherMessage> dispatcher;

  private SimulatedAgent(
      ActorContext<AgentMessage> context,
      TimerScheduler<AgentMessage> timers,
      NodeId node,
      NodeDescription description,
      Duration heartbeat,
      Progress progress) {
    super(context);
    this.timers = timers;
    this.heartbeat = heartbeat;
    this.node = node;
    this.description = description;
    this.progress = progress;
    this.dispatcher = context.getSystem().ignoreRef();
  }

  static Behavior<AgentMessage> create(
      NodeId node, NodeDescription description, Duration heartbeat, Progress progress) {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Tick.HEARTBEAT, heartbeat);
          return Behaviors.setup(
              context ->
                  new SimulatedAgent(context, timers, node, description, heartbeat, progress));
        });
  }

  @Override
  public Receive<AgentMessage> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Tick.HEARTBEAT, this::beat)
        .onMessageEquals(Tick.RELEASE, this::release)
        .onMessage(
            AgentMessage.PaceChanged.class,
            it -> {
              it.pace().startTimer(timers, Tick.HEARTBEAT, heartbeat);
              return beat();
            })
        .onMessage(AgentMessage.Assignments.class, this::assigned)
        .onMessage(Stepped.class, this::stepped)
        .onMessage(AgentMessage.Networks.class, it -> applied(it.update()))
        .onMessage(AgentMessage.ReportsStored.class, this::stored)
        .onMessage(AgentMessage.DispatcherChanged.class, it -> register(it.dispatcher()))
        .onMessage(AgentMessage.RegisterAgain.class, it -> register(dispatcher))
        .build();
  }

  private Behavior<AgentMessage> beat() {
    return send(
        new DispatcherMessage.Heartbeat(node, getContext().getSelf(), Instant.now(), List.of()));
  }

  private Behavior<AgentMessage> register(ActorRef<DispatcherMessage> with) {
    dispatcher = with;
    return send(new DispatcherMessage.Register(node, description, getContext().getSelf()));
  }

  private Behavior<AgentMessage> applied(NetworkUpdate update) {
    progress.entries.addAndGet(
        update.nodes().size()
            + update.networks().size()
            + update.services().size()
            + update.tasks().size());
    return send(
        new DispatcherMessage.NetworksApplied(
            node, update.version(), List.of(), getContext().getSelf()));
  }

  private Behavior<AgentMessage> assigned(AgentMessage.Assignments assignments) {
    if (assignments.complete()) {
      waiting.addAll(0, sent);
      due = !waiting.isEmpty();
      sent = List.of();
      progress.term = assignments.term();
    }
    for (AssignedTask task : assignments.tasks()) {
      Course course = courses.computeIfAbsent(task.id(), id -> new Course());
      course.desired = task.desired();
      course.cause = task.causeIndex();
      goOn(task.id(), course);
    }
    assignments.dropped().forEach(progress.running::remove);
    assignments.dropped().forEach(courses::remove);
    return report();
  }

  /** Reports the states that need no work, up to the next that needs the engine. */
  private void goOn(TaskId id, Course course) {
    while (!course.busy
        && course.desired.isAfter(course.state)
        && course.state != TaskState.SHUTDOWN) {
      TaskState next =
          course.desired.isAfter(TaskState.RUNNING)
              ? TaskState.SHUTDOWN
              : STATES.get(STATES.indexOf(course.state) + 1);
      course.busy = next == TaskState.READY || next.isAfter(TaskState.STARTING);
      if (course.busy) {
        getContext().scheduleOnce(ENGINE, getContext().getSelf(), new Stepped(id, next));
      } else {
        enter(id, course, next);
      }
    }
  }

  private Behavior<AgentMessage> stepped(Stepped step) {
    Course course = courses.get(step.task());
    if (course != null) {
      course.busy = false;
      enter(step.task(), course, step.reached());
      goOn(step.task(), course);
    }
    return report();
  }

  /** As in a real agent, a report goes at once unless it is passing, or a batch is under way. */
  private void enter(TaskId id, Course course, TaskState state) {
    course.state = state;
    ContainerStatus container =
        state.isAfter(TaskState.PREPARING)
            ? new ContainerStatus(
                id.value().repeat(3).substring(0, 64), state == TaskState.RUNNING ? 1 : 0, 0)
            : null;
    TaskStatus status =
        new TaskStatus(
            Instant.now(), state, state.toString(), null, container, new PortStatus(null));
    waiting.add(new TaskReport(id, status, course.cause));
    if (!waiting.getLast().isTransient(course.desired)) {
      release();
    } else if (!timers.isTimerActive(Tick.RELEASE)) {
      timers.startSingleTimer(Tick.RELEASE, TaskReport.MAX_DELAY);
    }
  }

  private Behavior<AgentMessage> release() {
    timers.cancel(Tick.RELEASE);
    due = !waiting.isEmpty();
    return report();
  }

  private Behavior<AgentMessage> stored(AgentMessage.ReportsStored stored) {
    if (stored.batch() == batch) {
      sent.forEach(report -> note(report.id(), report.status()));
      sent = List.of();
    }
    return report();
  }

  private void note(TaskId task, TaskStatus stored) {
    if (stored.state() == TaskState.RUNNING) {
      progress.running.add(task);
    } else if (progress.running.remove(task)) {
      progress.stopped.incrementAndGet();
    }
  }

  private Behavior<AgentMessage> report() {
    if (!sent.isEmpty() || !due) {
      return this;
    }
    sent = List.copyOf(waiting);
    waiting.clear();
    due = false;
    return send(new DispatcherMessage.Reports(node, ++batch, sent, getContext().getSelf()));
  }

  private Behavior<AgentMessage> send(DispatcherMessage message) {
    dispatcher.tell(message);
    return this;
  }
}
