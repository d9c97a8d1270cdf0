package io.skep.protocol;

import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages from an agent to the dispatcher. */
public interface DispatcherMessage {
  /**
   * Opens a session; answered by a complete {@link AgentMessage.Assignments}.
   *
   * @param lacking tasks whose containers need their secrets and configs again, as these were only
   *     in the node's memory and are lost
   */
  record Register(
      NodeId node, NodeDescription description, List<TaskId> lacking, ActorRef<AgentMessage> agent)
      implements DispatcherMessage {
    /** Copies the list. */
    public Register {
      lacking = List.copyOf(lacking);
    }

    /** A registration that needs no payloads again. */
    public Register(NodeId node, NodeDescription description, ActorRef<AgentMessage> agent) {
      this(node, description, List.of(), agent);
    }
  }

  /** The node's description has changed. */
  record Describe(NodeId node, NodeDescription description) implements DispatcherMessage {}

  /**
   * Reports on tasks; answered by {@link AgentMessage.ReportsStored} once they are in the journal.
   */
  record Reports(NodeId node, long batch, List<TaskReport> reports, ActorRef<AgentMessage> agent)
      implements DispatcherMessage {
    /** Copies the list. */
    public Reports {
      reports = List.copyOf(reports);
    }
  }

  /**
   * The node is alive. There is no answer, except {@link AgentMessage.Again} if the dispatcher has
   * no session with this agent.
   *
   * @param at the time by the node's clock; null from a version that does not send it
   * @param conditions all that the node has now
   */
  record Heartbeat(
      NodeId node,
      ActorRef<AgentMessage> agent,
      @Nullable Instant at,
      List<NodeCondition> conditions)
      implements DispatcherMessage {
    /** Copies the list. */
    public Heartbeat {
      conditions = List.copyOf(conditions);
    }

    /** A heartbeat of a healthy node, without the time. */
    public Heartbeat(NodeId node, ActorRef<AgentMessage> agent) {
      this(node, agent, null, List.of());
    }
  }

  /**
   * The conditions of a node that sends no heartbeats, such as one that cannot register without its
   * engine. This is no sign of life, and needs no registration.
   */
  record Unwell(NodeId node, List<NodeCondition> conditions) implements DispatcherMessage {
    /** Copies the list. */
    public Unwell {
      conditions = List.copyOf(conditions);
    }
  }

  /**
   * The node's kernel is in line with the networks of this version.
   *
   * @param version that of a {@link NetworkUpdate}
   * @param repairs what somebody else had changed and was corrected, in words
   */
  record NetworksApplied(
      NodeId node, long version, List<String> repairs, ActorRef<AgentMessage> agent)
      implements DispatcherMessage {
    /** Copies the list. */
    public NetworksApplied {
      repairs = List.copyOf(repairs);
    }
  }

  /** The answer to an {@link AgentMessage.Ask}. */
  record Answer(long id, AgentAnswer answer) implements DispatcherMessage {}

  /**
   * The node is about to leave the swarm and stops its tasks; {@link Leave} follows. The node is
   * not down before that, since replacements do not wait for tasks on a node that is down: they
   * would run at the same time.
   */
  record Leaving(NodeId node) implements DispatcherMessage {}

  /** The node has left the swarm, and runs no tasks any more. */
  record Leave(NodeId node) implements DispatcherMessage {}

  /**
   * The node's daemon stops and will come back; its tasks keep running and must not be replaced.
   */
  record Stopping(NodeId node) implements DispatcherMessage {}
}
