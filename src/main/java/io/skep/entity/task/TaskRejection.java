package io.skep.entity.task;

import io.skep.model.NodeId;
import io.skep.model.Rejection;
import org.jspecify.annotations.Nullable;

/** Reasons why a command to a task is refused. */
public sealed interface TaskRejection extends Rejection {
  record OnAnotherNode(String id, @Nullable NodeId assignedNode, NodeId requestedNode)
      implements TaskRejection {
    @Override
    public String message() {
      String place = assignedNode == null ? "no node" : "node " + assignedNode;
      return "task " + id + " is on " + place + " (asked for node " + requestedNode + ")";
    }
  }

  /** The task cannot be assigned, because it has ended or should stop. */
  record NotAssignable(String id, String state) implements TaskRejection {
    @Override
    public String message() {
      return "task " + id + " is " + state + " (expected: pending)";
    }
  }

  record NoAddressLeft(String network, String subnets) implements TaskRejection {
    /** The start of the message, which a pending task shows as its error. */
    public static final String MESSAGE_PREFIX = "no address left in ";

    @Override
    public String message() {
      return MESSAGE_PREFIX + network + (subnets.isEmpty() ? "" : ", " + subnets);
    }
  }
}
