package io.skep.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.migration.Inventory.Rollout;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Detects unfinished updates in Docker Swarm, by comparing running tasks with service specs. */
public final class RolloutDetector {
  private final Map<String, JsonNode> services = new HashMap<>();
  private final Map<String, Rollout> rollouts = new HashMap<>();

  /** Takes the response of {@code GET /services}. */
  public RolloutDetector(JsonNode serviceList) {
    for (JsonNode service : serviceList) {
      services.put(service.path("ID").asText(), service);
      if (service.at("/UpdateStatus/State").asText().matches("updating|rollback_started")) {
        rollouts.put(service.path("ID").asText(), Rollout.UPDATING);
      }
    }
  }

  public void addRunningTask(JsonNode task) {
    String id = task.path("ServiceID").asText();
    JsonNode service = services.get(id);
    if (service != null && rollouts.get(id) != Rollout.UPDATING && isOutdated(task, service)) {
      boolean hasPreviousSpec = hasSpec(task, service.path("PreviousSpec"));
      rollouts.merge(
          id,
          hasPreviousSpec ? Rollout.PAUSED : Rollout.STUCK, // STUCK: a rollback cannot help
          (one, other) -> one == other ? one : Rollout.STUCK);
    }
  }

  /**
   * Whether a task differs from its service's spec. Tasks do not show their ports, so a task older
   * than a paused update that changed the ports counts as outdated.
   */
  private static boolean isOutdated(JsonNode task, JsonNode service) {
    JsonNode status = service.path("UpdateStatus");
    return !hasSpec(task, service.path("Spec"))
        || (status.path("State").asText().endsWith("paused")
            && status.hasNonNull("StartedAt")
            && time(task.path("CreatedAt")).isBefore(time(status.path("StartedAt")))
            && !service.at("/Spec/EndpointSpec").equals(service.at("/PreviousSpec/EndpointSpec"))
            && service.has("PreviousSpec"));
  }

  /** Ignores the placement, because Swarm keeps a task whose node satisfies the new one. */
  private static boolean hasSpec(JsonNode task, JsonNode spec) {
    return spec.path("TaskTemplate") instanceof ObjectNode template
        && task.path("Spec") instanceof ObjectNode taskSpec
        && comparable(template).equals(comparable(taskSpec));
  }

  private static JsonNode comparable(ObjectNode spec) {
    return spec.deepCopy().without(List.of("Placement", "Runtime"));
  }

  private static Instant time(JsonNode text) {
    return OffsetDateTime.parse(text.asText()).toInstant();
  }

  /** Returns the service with the state of its update filled in; SETTLED if none is unfinished. */
  public Inventory.Service withRollout(Inventory.Service service) {
    return new Inventory.Service(
        service.id(),
        service.spec(),
        service.ports(),
        service.tasks(),
        rollouts.getOrDefault(service.id(), Rollout.SETTLED));
  }
}
