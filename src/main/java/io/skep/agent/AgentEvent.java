package io.skep.agent;

import io.skep.agent.engine.ContainerSummary;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** Messages that an agent receives from its own components. */
sealed interface AgentEvent extends AgentMessage {
  /** A task has reached a state, which is already in the store. */
  record TaskReported(TaskReport report, boolean passing) implements AgentEvent {}

  /** A dropped task and its container have been removed. */
  record TaskGone(TaskId task) implements AgentEvent {}

  /** A task's controller has stopped. */
  record ControllerDied(TaskId task, ActorRef<TaskMessage> controller) implements AgentEvent {}

  /**
   * The stored state of a task whose controller failed; empty if the store does not have the task.
   */
  record Reloaded(TaskId task, Optional<StoredTask> stored) implements AgentEvent {}

  /** The store was read at startup. */
  record Loaded(TaskStore.Contents contents) implements AgentEvent {}

  /** The store could not be read at startup. */
  record Unloadable(Throwable why) implements AgentEvent {}

  /** The leader's term was written to the store; {@code why} is set if writing failed. */
  record TermKept(long term, @Nullable Throwable why) implements AgentEvent {}

  /** The kernel's network settings are in line with what the managers said. */
  record NetworksInLine(ContainerNetworks.InLine state) implements AgentEvent {}

  /** The dispatcher has terminated. */
  record DispatcherGone(ActorRef<DispatcherMessage> dispatcher) implements AgentEvent {}

  /** The node's description has changed. */
  record Described(NodeDescription description) implements AgentEvent {}

  /** The engine became reachable or unreachable. Containers may have changed in between. */
  record EngineSeen(boolean there) implements AgentEvent {}

  /**
   * The engine has stopped answering, or answers again.
   *
   * @param age how long ago it stopped
   */
  record EngineCondition(Optional<NodeCondition> condition, Duration age) implements AgentEvent {}

  /** The host was checked, and has these conditions. */
  record HostChecked(List<NodeCondition> conditions) implements AgentEvent {}

  /** Something happened to the task's container; {@code word} tells the controller what to do. */
  record Happened(TaskId task, TaskMessage.Word word) implements AgentEvent {}

  /** All containers on the engine that belong to tasks of this node. */
  record Listed(List<ContainerSummary> containers) implements AgentEvent {}

  /** The networks of this node's tasks have been removed, as the last step of leaving the swarm. */
  enum Alone implements AgentEvent {
    ALONE
  }

  /** Timers of the agent. */
  enum Tick implements AgentEvent {
    HEARTBEAT,
    CHECK_HOST,
    ENGINE_GRACE,
    RESEND,
    RELEASE,
    REFRESH
  }
}
