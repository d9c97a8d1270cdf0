package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import org.jspecify.annotations.Nullable;

/** The place of one task at a time in a service: a number, or a node for global services. */
public record Slot(ServiceId service, long number, @Nullable NodeId node) {
  /** Returns the slot of a new task. Only that of a global service is created with a node. */
  public static Slot of(TaskCreated task) {
    return new Slot(task.serviceId(), task.slot(), task.nodeId());
  }

  /** Returns the slot of a task. */
  public static Slot of(SwarmView view, Task task) {
    boolean global =
        view.service(task.serviceId()).filter(it -> it.value().spec().isGlobal()).isPresent();
    return new Slot(task.serviceId(), task.slot(), global ? task.nodeId() : null);
  }
}
