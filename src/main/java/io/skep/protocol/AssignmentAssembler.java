package io.skep.protocol;

import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.Frame.Assign;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reassembles a node's task assignments from several frames. Not thread-safe. */
public final class AssignmentAssembler {
  /** Far more tasks than a Docker Engine can run. */
  private static final int MAX_TASKS = 200_000;

  private final List<AssignedTask> tasks = new ArrayList<>();

  /** Returns the assignment after its last part; throws if there are too many tasks. */
  public Optional<Assignments> add(Assign part) {
    tasks.addAll(part.tasks());
    if (tasks.size() > MAX_TASKS) {
      throw new FrameException("assignment too large: more than " + MAX_TASKS + " tasks");
    }
    if (part.more()) {
      return Optional.empty();
    }
    Assignments assembled =
        new Assignments(
            part.term(),
            part.generation(), // counts the leader's assignments to this node
            part.complete(), // whether these are all of the node's tasks, not just changes
            tasks,
            part.dropped(), // removed tasks
            part.position()); // the end of the leader's event log
    tasks.clear();
    return Optional.of(assembled);
  }
}
