package io.skep.agent.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.PlainAgent;
import io.skep.agent.Tasks;
import io.skep.agent.engine.Engine;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskOutput;
import io.skep.protocol.TaskReport;
import io.skep.testbed.Wait;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** An agent, and a dispatcher that is controlled by the test. */
public final class TestDispatcher implements AutoCloseable {
  /** Settings with short intervals. No timeout ends a call that a test holds. */
  public static final AgentSettings QUICK =
      new AgentSettings(
          Duration.ofMillis(200),
          Duration.ofMillis(300),
          50,
          Duration.ofSeconds(5),
          Duration.ofMillis(500),
          Duration.ofSeconds(5),
          Duration.ofMillis(20),
          Duration.ofMillis(200),
          Duration.ofHours(1),
          Duration.ofHours(1),
          Duration.ofSeconds(5),
          8,
          64);

  private final ActorTestKit kit;
  private final TestProbe<DispatcherMessage> dispatcher;
  private final ActorRef<AgentMessage> agent;
  private final List<TaskReport> seen = new ArrayList<>();
  private long generation;
  private long term = 1;

  /** Starts an agent with this engine. */
  public TestDispatcher(ActorTestKit kit, Engine engine, Path folder, InstantSource clock) {
    this(kit, engine, folder, clock, QUICK);
  }

  /** Starts an agent with these settings. */
  public TestDispatcher(
      ActorTestKit kit, Engine engine, Path folder, InstantSource clock, AgentSettings settings) {
    this(kit, engine, ContainerNetworks.none(""), folder, clock, settings);
  }

  /** Starts an agent on a node with these networks. */
  public TestDispatcher(
      ActorTestKit kit,
      Engine engine,
      ContainerNetworks networks,
      Path folder,
      InstantSource clock,
      AgentSettings settings) {
    this(kit, PlainAgent.create(Tasks.NODE, settings, engine, networks, folder, clock));
  }

  /** Starts this agent. */
  public TestDispatcher(ActorTestKit kit, Behavior<AgentMessage> agent) {
    this.kit = kit;
    this.dispatcher = kit.createTestProbe();
    this.agent = kit.spawn(agent);
  }

  /** Returns the agent. */
  public ActorRef<AgentMessage> agent() {
    return agent;
  }

  /** Uses this leader's term for further assignments. */
  public TestDispatcher term(long other) {
    term = other;
    return this;
  }

  /** Lets the agent register, and assigns all of its tasks. */
  public TestDispatcher open(AssignedTask... tasks) {
    agent.tell(new AgentMessage.DispatcherChanged(dispatcher.getRef()));
    await(DispatcherMessage.Register.class);
    return order(true, List.of(tasks), List.of());
  }

  /** Assigns more tasks. */
  public TestDispatcher assign(AssignedTask... tasks) {
    return order(false, List.of(tasks), List.of());
  }

  /** Tells the agent to drop these tasks. */
  public TestDispatcher drop(TaskId... tasks) {
    return order(false, List.of(), List.of(tasks));
  }

  private TestDispatcher order(boolean complete, List<AssignedTask> tasks, List<TaskId> dropped) {
    generation++;
    agent.tell(new AgentMessage.Assignments(term, generation, complete, tasks, dropped));
    return this;
  }

  /**
   * Waits for a message of this type. Reports that arrive before it are recorded and acknowledged.
   */
  public <T extends DispatcherMessage> T await(Class<T> kind) {
    return kind.cast(awaitMessage(kind::isInstance));
  }

  private DispatcherMessage awaitMessage(Predicate<DispatcherMessage> wanted) {
    long end = System.nanoTime() + Wait.TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      DispatcherMessage message = dispatcher.receiveMessage(Wait.TIMEOUT);
      if (wanted.test(message)) {
        return message;
      }
      note(message);
    }
    throw new AssertionError("no such message; reports: " + seen);
  }

  private void note(DispatcherMessage message) {
    if (message instanceof DispatcherMessage.Reports reports) {
      seen.addAll(reports.reports());
      reports.agent().tell(new AgentMessage.ReportsStored(reports.batch()));
    }
  }

  /** Waits until the task is reported in this state, and returns its status. */
  public TaskStatus until(AssignedTask task, TaskState state) {
    TaskStatus status = untilAny(task, state);
    assertThat(status.state()).as("ended as %s", status).isEqualTo(state);
    return status;
  }

  /** Waits until the task is reported in one of these states, or has ended. */
  public TaskStatus untilAny(AssignedTask task, TaskState... states) {
    Set<TaskState> wanted = Set.of(states);
    int read = 0;
    long end = System.nanoTime() + Wait.TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      while (read < seen.size()) {
        TaskReport report = seen.get(read);
        TaskState state = report.status().state();
        if (report.id().equals(task.id()) && (wanted.contains(state) || state.isTerminal())) {
          return report.status();
        }
        read++;
      }
      note(dispatcher.receiveMessage(Wait.TIMEOUT));
    }
    throw new AssertionError("never " + wanted + ": " + seen);
  }

  /** Waits until the task is reported with an error that contains this text, and returns it. */
  public String untilError(AssignedTask task, String part) {
    long end = System.nanoTime() + Wait.TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      for (TaskReport report : seen) {
        String error = report.status().err();
        if (report.id().equals(task.id()) && error != null && error.contains(part)) {
          return error;
        }
      }
      note(dispatcher.receiveMessage(Wait.TIMEOUT));
    }
    throw new AssertionError("never " + part + ": " + seen);
  }

  /** Asks for the last output of a task, as the leader does. */
  public TaskOutput output(AssignedTask task) {
    TestProbe<DispatcherMessage.Answer> leader = kit.createTestProbe();
    AgentQuestion question = new AgentQuestion.ReadOutput(task.id(), task.name());
    agent.tell(new AgentMessage.Ask(1, question, leader.getRef()));
    return ((AgentAnswer.Output) leader.receiveMessage(Wait.TIMEOUT).answer()).output();
  }

  /** Returns all states reported for the task, in order. */
  public List<TaskState> states(AssignedTask task) {
    return seen.stream()
        .filter(report -> report.id().equals(task.id()))
        .map(report -> report.status().state())
        .toList();
  }

  /** Returns the errors that were reported for the task, in order and each once. */
  public List<String> errors(AssignedTask task) {
    return seen.stream()
        .filter(report -> report.id().equals(task.id()) && report.status().err() != null)
        .map(report -> report.status().state() + ": " + report.status().err())
        .distinct()
        .toList();
  }

  /** Stops the agent abruptly, like a crash of the daemon; its data on disk stays. */
  public void crash() {
    kit.stop(agent, Wait.TIMEOUT);
  }

  @Override
  public void close() {
    crash();
  }
}
