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
import io.skep.protocol.TaskReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * An agent without containers: it reports at once that each task is in its desired state. A real
 * one also reports the states on the way there.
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
  }

  private enum Tick implements AgentMessage {
    HEARTBEAT
  }

  private final NodeId node;
  private final NodeDescription description;
  private final Progress progress;
  private final Duration heartbeat;
  private final List<TaskReport> waiting = new ArrayList<>();
  private List<TaskReport> sent = List.of();
  private long batch;
  private ActorRef<DispatcherMessage> dispatcher;

  private SimulatedAgent(
      ActorContext<AgentMessage> context,
      NodeId node,
      NodeDescription description,
      Duration heartbeat,
      Progress progress) {
    super(context);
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
              context -> new SimulatedAgent(context, node, description, heartbeat, progress));
        });
  }

  @Override
  public Receive<AgentMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, tick -> beat())
        .onMessage(
            AgentMessage.Paced.class,
            it ->
                Behaviors.withTimers(
                    timers -> {
                      it.pace().repeat(timers, Tick.HEARTBEAT, heartbeat);
                      return beat();
                    }))
        .onMessage(AgentMessage.Assignments.class, this::assigned)
        .onMessage(AgentMessage.ReportsStored.class, this::stored)
        .onMessage(AgentMessage.Dispatched.class, it -> register(it.dispatcher()))
        .onMessage(AgentMessage.Again.class, it -> register(dispatcher))
        .build();
  }

  private Behavior<AgentMessage> beat() {
    return send(new DispatcherMessage.Heartbeat(node, getContext().getSelf(), Instant.now()));
  }

  private Behavior<AgentMessage> register(ActorRef<DispatcherMessage> with) {
    dispatcher = with;
    return send(new DispatcherMessage.Register(node, description, getContext().getSelf()));
  }

  private Behavior<AgentMessage> assigned(AgentMessage.Assignments assignments) {
    if (assignments.complete()) {
      waiting.clear();
      sent = List.of();
      progress.term = assignments.term();
    }
    for (AssignedTask task : assignments.tasks()) {
      TaskState state =
          task.desired().isAfter(TaskState.RUNNING) ? TaskState.SHUTDOWN : task.desired();
      if (state.isAfter(task.status().state())) {
        ContainerStatus container =
            new ContainerStatus(task.id().value().repeat(3).substring(0, 64), 1, 0);
        TaskStatus status =
            new TaskStatus(
                Instant.now(), state, state.toString(), null, container, new PortStatus(null));
        waiting.add(new TaskReport(task.id(), status, task.causeIndex()));
      } else {
        note(task.id(), task.status());
      }
    }
    assignments.dropped().forEach(progress.running::remove);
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
    if (!sent.isEmpty() || waiting.isEmpty()) {
      return this;
    }
    sent = List.copyOf(waiting);
    waiting.clear();
    return send(new DispatcherMessage.Reports(node, ++batch, sent, getContext().getSelf()));
  }

  private Behavior<AgentMessage> send(DispatcherMessage message) {
    dispatcher.tell(message);
    return this;
  }
}
