package io.skep.agent.container;

import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers anything unusual about how a task was started, to append to its status message. */
final class TaskRemarks {
  private final Map<TaskId, String> cachedImageNotes = new ConcurrentHashMap<>();
  private final Map<TaskId, String> notReusedNotes = new ConcurrentHashMap<>();

  /** Records that the task uses the node's cached image, which may be older than the registry's. */
  void recordCachedImage(TaskId task, String reason) {
    cachedImageNotes.put(
        task, " (the registry " + reason + ": with the image that was on the node)");
  }

  /** Records that the task got a new container instead of reusing that of its predecessor. */
  void recordNotReused(TaskId task, String reason) {
    notReusedNotes.put(task, " (" + TaskStatus.NEW_CONTAINER + reason + ")");
  }

  String messageSuffix(TaskId task) {
    return cachedImageNotes.getOrDefault(task, "") + notReusedNotes.getOrDefault(task, "");
  }

  void forget(TaskId task) {
    cachedImageNotes.remove(task);
    notReusedNotes.remove(task);
  }
}
