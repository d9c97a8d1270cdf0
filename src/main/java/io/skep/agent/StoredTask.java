package io.skep.agent;

import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskDependencies;
import io.skep.protocol.TaskReport;
import java.util.List;

/**
 * A task in the agent's local store.
 *
 * @param status the last status that the agent observed
 * @param unreported reports that the managers may not have stored yet
 * @param authLeftOut whether the task came with registry credentials, secrets or configs, which are
 *     never written to the store
 */
record StoredTask(
    AssignedTask task, TaskStatus status, List<TaskReport> unreported, boolean authLeftOut) {
  StoredTask {
    unreported = List.copyOf(unreported);
  }

  static StoredTask fresh(AssignedTask task) {
    return new StoredTask(task, task.status(), List.of(), false);
  }

  /** Returns a copy without credentials, secrets and configs. */
  StoredTask bare() {
    boolean left = authLeftOut || task.registryAuth() != null || !task.met().payloads().isEmpty();
    TaskDependencies met = task.surroundings();
    AssignedTask bare = task.withRegistryAuth(null).in(met == null ? null : met.bare());
    return new StoredTask(bare, status, unreported, left);
  }
}
