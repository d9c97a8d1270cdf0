package io.skep.scheduler;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.TaskSpec;
import org.jspecify.annotations.Nullable;

/** The common properties of the tasks of one service revision, which are placed together. */
public record TaskGroup(
    ServiceId service, long revision, TaskSpec spec, @Nullable EndpointSpec endpoint) {
  public static TaskGroup of(Task task) {
    return new TaskGroup(task.serviceId(), task.revision(), task.spec(), task.endpoint());
  }

  /** Returns the key of the group; groups with equal keys have equal specs. */
  Key key() {
    return new Key(service, revision);
  }

  record Key(ServiceId service, long revision) {
    static Key of(Task task) {
      return new Key(task.serviceId(), task.revision());
    }
  }
}
