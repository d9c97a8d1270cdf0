package io.skep.agent.store;

import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskDependencies;
import io.skep.protocol.TaskReport;
import java.util.List;

/**
 * A task in the agent's local store, with the last status that the agent observed, and the reports
 * that the managers may not have stored yet. {@code authLeftOut} means that the task came with
 * registry credentials, secrets or configs, which are never written to the store.
 */
public record StoredTask(
    AssignedTask task, TaskStatus status, List<TaskReport> unreported, boolean authLeftOut) {
  public StoredTask {
    unreported = List.copyOf(unreported);
  }

  public static StoredTask ofNewTask(AssignedTask task) {
    return new StoredTask(task, task.status(), List.of(), false);
  }

  /** Returns a copy without credentials, secrets and configs (the last two are "payloads"). */
  public StoredTask withoutSecrets() {
    boolean hadSecrets =
        authLeftOut || task.registryAuth() != null || !task.dependencies().payloads().isEmpty();
    TaskDependencies dependencies = task.surroundings(); // Nullable, unlike dependencies().
    AssignedTask stripped =
        task.withRegistryAuth(null)
            .withDependencies(dependencies == null ? null : dependencies.withoutPayloads());
    return new StoredTask(stripped, status, unreported, hadSecrets);
  }
}
