package io.skep.protocol;

import io.skep.model.TaskId;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The messages from a manager to an agent. The dispatcher is the leader's side of sessions. */
public interface AgentMessage {
  /**
   * Tasks that are assigned to the node.
   *
   * @param term the leader's Raft term; agents ignore messages of older terms
   * @param generation counts the messages of this kind to the node; agents ignore older ones
   * @param complete whether these are all tasks of the node, so that it must remove any others
   * @param tasks the new or changed tasks
   * @param dropped removed tasks; the agent stops and removes what is left of them
   * @param position the end of the leader's log; null from leaders of earlier releases
   */
  record Assignments(
      long term,
      long generation,
      boolean complete,
      List<AssignedTask> tasks,
      List<TaskId> dropped,
      @Nullable LogPosition position)
      implements AgentMessage {
    public Assignments(
        long term,
        long generation,
        boolean complete,
        List<AssignedTask> tasks,
        List<TaskId> dropped) {
      this(term, generation, complete, tasks, dropped, null);
    }

    public Assignments {
      tasks = List.copyOf(tasks);
      dropped = List.copyOf(dropped);
    }
  }

  /**
   * The state of the swarm's networks, or a change to it. The first update of a session is
   * complete, and precedes the tasks that need it.
   */
  record Networks(NetworkUpdate update) implements AgentMessage {}

  /** A request, even to an unregistered agent. Its answer must have the same id. */
  record Ask(long id, AgentQuestion question, ActorRef<? super DispatcherMessage.Answer> replyTo)
      implements AgentMessage {}

  /** The agent must slow its periodic messages by this factor, which grows with swarm size. */
  record PaceChanged(Frame.Pace pace) implements AgentMessage {}

  /** The task status reports of this batch are stored, and the agent need not repeat them. */
  record ReportsStored(long batch) implements AgentMessage {}

  /** There is a new dispatcher, with which the agent must register. */
  record DispatcherChanged(ActorRef<DispatcherMessage> dispatcher) implements AgentMessage {}

  /**
   * The dispatcher has no session with this agent, which must register again. The agent ignores
   * this message if it has since received a newer {@link DispatcherChanged}, because it would
   * otherwise return to a former leader.
   */
  record RegisterAgain(ActorRef<DispatcherMessage> dispatcher) implements AgentMessage {}
}
