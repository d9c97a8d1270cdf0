package io.skep.protocol;

import io.skep.model.TaskId;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages from a manager to an agent. */
public interface AgentMessage {
  /**
   * Tasks that are assigned to the node.
   *
   * @param term the term of the leader; agents ignore older ones
   * @param generation counts the messages of this kind to the node; agents ignore older ones
   * @param complete whether these are all tasks of the node, so that it must remove any others
   * @param tasks the new or changed tasks
   * @param dropped removed tasks; the agent stops and removes what is left of them
   * @param position null from leaders of earlier releases
   */
  record Assignments(
      long term,
      long generation,
      boolean complete,
      List<AssignedTask> tasks,
      List<TaskId> dropped,
      @Nullable LogPosition position)
      implements AgentMessage {
    /** Without a position. */
    public Assignments(
        long term,
        long generation,
        boolean complete,
        List<AssignedTask> tasks,
        List<TaskId> dropped) {
      this(term, generation, complete, tasks, dropped, null);
    }

    /** Copies the lists. */
    public Assignments {
      tasks = List.copyOf(tasks);
      dropped = List.copyOf(dropped);
    }
  }

  /**
   * What the node must know of the swarm's networks. The first one of a session is complete, and
   * comes before the tasks that need it.
   */
  record Networks(NetworkUpdate update) implements AgentMessage {}

  /**
   * A question, answered by a {@link DispatcherMessage.Answer} with the same id. It does not depend
   * on a registration.
   */
  record Ask(long id, AgentQuestion question, ActorRef<? super DispatcherMessage.Answer> replyTo)
      implements AgentMessage {}

  /** What the agent sends at intervals should have this pace from now on. */
  record Paced(Frame.Pace pace) implements AgentMessage {}

  /** The reports of this batch are stored, and the agent need not repeat them. */
  record ReportsStored(long batch) implements AgentMessage {}

  /** There is a new dispatcher, with which the agent must register. */
  record Dispatched(ActorRef<DispatcherMessage> dispatcher) implements AgentMessage {}

  /**
   * The dispatcher has no session with this agent, which must register again. The agent ignores
   * this if it has received a newer {@link Dispatched} since: it would return to a leader that is
   * gone.
   */
  record Again(ActorRef<DispatcherMessage> dispatcher) implements AgentMessage {}
}
