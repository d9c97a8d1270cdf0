package io.skep.agent.task;

import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.store.StoredTask;
import io.skep.agent.store.TaskStore;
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
public sealed interface AgentEvent extends AgentMessage {
  /** A task's new state is stored locally. The report of a transient state may be delayed. */
  record TaskReported(TaskReport report, boolean isTransient) implements AgentEvent {}

  /** A task that the managers deleted has been removed from the node, with its container. */
  record TaskRemoved(TaskId task) implements AgentEvent {}

  record ControllerDied(TaskId task, ActorRef<TaskMessage> controller) implements AgentEvent {}

  /** The stored state of a task whose controller failed; empty if it is not in the store. */
  record TaskReloaded(TaskId task, Optional<StoredTask> stored) implements AgentEvent {}

  record StoreLoaded(TaskStore.Contents contents) implements AgentEvent {}

  record StoreLoadFailed(Throwable error) implements AgentEvent {}

  /** The write of the leader's Raft term has finished; {@code error} is set if it failed. */
  record TermStored(long term, @Nullable Throwable error) implements AgentEvent {}

  /** The network state that the leader sent has been applied to the kernel. */
  record NetworksApplied(ContainerNetworks.AppliedState state) implements AgentEvent {}

  /** The actor that stands for the session with the leader has terminated. */
  record DispatcherGone(ActorRef<DispatcherMessage> dispatcher) implements AgentEvent {}

  record DescriptionChanged(NodeDescription description) implements AgentEvent {}

  /** The engine became reachable or unreachable. Containers may have changed in between. */
  record EngineConnection(boolean connected) implements AgentEvent {}

  /** The engine stopped responding {@code age} ago, or has recovered if the condition is empty. */
  record EngineCondition(Optional<NodeCondition> condition, Duration age) implements AgentEvent {}

  /** The periodic check of the host has found these problems, such as a full disk. */
  record HostChecked(List<NodeCondition> conditions) implements AgentEvent {}

  /** Something happened to the task's container; {@code signal} is passed to its controller. */
  record ContainerChanged(TaskId task, TaskMessage.Signal signal) implements AgentEvent {}

  /** All containers on the engine that belong to tasks of this node. */
  record ContainersListed(List<ContainerSummary> containers) implements AgentEvent {}

  /** The last step of leaving the swarm is done: volumes are unmounted and networks removed. */
  enum LeaveCleanup implements AgentEvent {
    DONE
  }

  /** Timers of the agent. */
  enum Tick implements AgentEvent {
    HEARTBEAT,
    CHECK_HOST,
    ENGINE_GRACE_EXPIRED, // Docker Engine has been down for too long
    RESEND, // repeats unacknowledged messages
    FLUSH_REPORTS,
    REFRESH_ASSIGNMENTS
  }
}
