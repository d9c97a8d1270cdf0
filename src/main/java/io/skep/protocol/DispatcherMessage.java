package io.skep.protocol;

import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages from a node's agent to the leader's dispatcher, which assigns it tasks. */
public interface DispatcherMessage {
  /**
   * Opens a session; answered by a complete {@link AgentMessage.Assignments}. The tasks in {@code
   * needPayloads} need their secrets and configs again, as the node has lost its in-memory copy.
   */
  record Register(
      NodeId node,
      NodeDescription description,
      List<TaskId> needPayloads,
      ActorRef<AgentMessage> agent)
      implements DispatcherMessage {
    public Register {
      needPayloads = List.copyOf(needPayloads);
    }

    public Register(NodeId node, NodeDescription description, ActorRef<AgentMessage> agent) {
      this(node, description, List.of(), agent);
    }
  }

  record Describe(NodeId node, NodeDescription description) implements DispatcherMessage {}

  /** Task status reports; answered by {@link AgentMessage.ReportsStored} with the batch number. */
  record Reports(NodeId node, long batch, List<TaskReport> reports, ActorRef<AgentMessage> agent)
      implements DispatcherMessage {
    public Reports {
      reports = List.copyOf(reports);
    }
  }

  /**
   * The node is alive, and has these current faults, such as a full disk. There is no answer,
   * except {@link AgentMessage.RegisterAgain} if the dispatcher has no session with this agent.
   *
   * @param at the time by the node's clock; null from a release that does not send it
   */
  record Heartbeat(
      NodeId node,
      ActorRef<AgentMessage> agent,
      @Nullable Instant at,
      List<NodeCondition> conditions)
      implements DispatcherMessage {
    public Heartbeat {
      conditions = List.copyOf(conditions);
    }

    public Heartbeat(NodeId node, ActorRef<AgentMessage> agent) {
      this(node, agent, null, List.of());
    }
  }

  /**
   * The faults of a node that sends no heartbeats, such as one that cannot register because its
   * engine is down. Does not count as a sign of life, and needs no registration.
   */
  record Unhealthy(NodeId node, List<NodeCondition> conditions) implements DispatcherMessage {
    public Unhealthy {
      conditions = List.copyOf(conditions);
    }
  }

  /**
   * The node has applied this version of {@link NetworkUpdate} to its kernel. {@code repairs}
   * describes the settings that another program had changed and the agent restored.
   */
  record NetworksApplied(
      NodeId node, long version, List<String> repairs, ActorRef<AgentMessage> agent)
      implements DispatcherMessage {
    public NetworksApplied {
      repairs = List.copyOf(repairs);
    }
  }

  /** The answer to the leader's request ({@link AgentMessage.Ask}) with this id. */
  record Answer(long id, AgentAnswer answer) implements DispatcherMessage {}

  /**
   * The node is about to leave the swarm and is stopping its tasks; {@link Leave} follows. Until
   * then the node is not marked down, because replacements do not wait for the tasks of a down
   * node, and both would run at the same time.
   */
  record Leaving(NodeId node) implements DispatcherMessage {}

  /** The node has left the swarm, and runs no tasks any more. */
  record Leave(NodeId node) implements DispatcherMessage {}

  /** The Skep daemon stops and will return; its tasks keep running and must not be replaced. */
  record Stopping(NodeId node) implements DispatcherMessage {}
}
