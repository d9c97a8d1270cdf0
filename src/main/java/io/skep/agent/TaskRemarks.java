package io.skep.agent;

import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers anything unusual about how a task was started, to append to its status message. */
final class TaskRemarks {
  private final Map<TaskId, String> withoutRegistry = new ConcurrentHashMap<>();
  private final Map<TaskId, String> notReused = new ConcurrentHashMap<>();

  /** Records that the task uses the node's cached image, which may be older than the registry's. */
  void withoutRegistry(TaskId task, String why) {
    withoutRegistry.put(task, " (the registry " + why + ": with the image that was on the node)");
  }

  /** Records that the task got a new container instead of reusing that of its predecessor. */
  void notReused(TaskId task, String why) {
    notReused.put(task, " (" + TaskStatus.NEW_CONTAINER + why + ")");
  }

  /** Returns the text to append to the task's status message; empty if there is none. */
  String of(TaskId task) {
    return withoutRegistry.getOrDefault(task, "") + notReused.getOrDefault(task, "");
  }

  void forget(TaskId task) {
    withoutRegistry.remove(task);
    notReused.remove(task);
  }
}
