package io.skep.entity.volume;

import io.skep.model.Rejection;

/** Reasons for refusing a command to a cluster volume. */
public sealed interface VolumeRejection extends Rejection {
  @Override
  default Code code() {
    return Code.FAILED_PRECONDITION;
  }

  /** The volume is attached to a node. The message is Docker Swarm's. */
  record StillInUse() implements VolumeRejection {
    @Override
    public String message() {
      return "volume is still in use";
    }
  }

  /** The volume's state or access mode does not allow another task. */
  record NotFree(String volume, String task) implements VolumeRejection {
    @Override
    public String message() {
      return "volume " + volume + " is not free for " + task;
    }
  }

  /** The swarm was restored, and nobody has confirmed since that the volume belongs to it. */
  record Suspended(String volume) implements VolumeRejection {
    @Override
    public String message() {
      return "volume " + volume + " " + explanation(volume);
    }

    static String explanation(String volume) {
      return "is suspended since the swarm was restored (resume it with: docker volume update"
          + " --availability active "
          + volume
          + ")";
    }
  }

  /** Forcing the volume off the node would cut off a task that is known to use it. */
  record InUseOnNode(String volume, String node, String task) implements VolumeRejection {
    @Override
    public String message() {
      return ("node %s is not down, and task %s uses volume %s there"
              + " (expected: a node that is down, or whose tasks have ended)")
          .formatted(node, task, volume);
    }
  }
}
