package io.skep.state;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import org.jspecify.annotations.Nullable;

/** A position in a service that one task fills at a time: a number, or a node if global. */
public record Slot(ServiceId service, long number, @Nullable NodeId node) {
  /** Returns the slot of a new task. Only tasks of global services are created with a node. */
  public static Slot of(TaskCreated task) {
    return new Slot(task.serviceId(), task.slot(), task.nodeId());
  }

  public static Slot of(SwarmView view, Task task) {
    boolean global =
        view.service(task.serviceId()).filter(it -> it.value().spec().isGlobal()).isPresent();
    return new Slot(task.serviceId(), task.slot(), global ? task.nodeId() : null);
  }
}
