package io.skep.cli.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Looks up and caches the slot (replica) names of one service's tasks. Not thread-safe. */
final class SlotNames {
  private static final int MAX_CACHED_TASKS = 10_000;

  private final ApiClient client;
  private final String service;
  private final Map<String, String> names = new HashMap<>();

  SlotNames(ApiClient client, String service) {
    this.client = client;
    this.service = service;
  }

  /** Returns {@code shop_web.1}; a global service has the hostname in place of the number. */
  String of(String taskId) {
    if (names.size() > MAX_CACHED_TASKS) {
      names.clear();
    }
    return names.computeIfAbsent(
        taskId, _ -> service + "." + find("/tasks/" + taskId).map(this::slot).orElse(taskId));
  }

  private String slot(JsonNode task) {
    String node = task.path("NodeID").asText();
    return task.path("Slot").asLong() > 0
        ? task.path("Slot").asText()
        : find("/nodes/" + node).map(it -> it.at("/Description/Hostname").asText()).orElse(node);
  }

  /** Empty if the object was removed, or the client is not permitted to read it. */
  private Optional<JsonNode> find(String path) {
    try {
      return Optional.of(client.get(path));
    } catch (CommandFailed _) {
      return Optional.empty();
    }
  }
}
