package io.skep.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.migration.Inventory.Rollout;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares the running tasks of Docker Swarm with the specs of their services. */
public final class Rollouts {
  private final Map<String, JsonNode> services = new HashMap<>();
  private final Map<String, Rollout> found = new HashMap<>();

  /** Begins with the answer of {@code GET /services}. */
  public Rollouts(JsonNode all) {
    for (JsonNode service : all) {
      services.put(service.path("ID").asText(), service);
      if (service.at("/UpdateStatus/State").asText().matches("updating|rollback_started")) {
        found.put(service.path("ID").asText(), Rollout.UPDATING);
      }
    }
  }

  /** Takes a task that runs, as the API shows it. */
  public void add(JsonNode task) {
    String id = task.path("ServiceID").asText();
    JsonNode service = services.get(id);
    if (service != null && found.get(id) != Rollout.UPDATING && isOutdated(task, service)) {
      boolean isPrevious = hasSpec(task, service.path("PreviousSpec"));
      found.merge(
          id,
          isPrevious ? Rollout.PAUSED : Rollout.STUCK,
          (one, other) -> one == other ? one : Rollout.STUCK);
    }
  }

  /** A task does not show its ports, so one from before a paused update may lack the new ones. */
  private static boolean isOutdated(JsonNode task, JsonNode service) {
    JsonNode status = service.path("UpdateStatus");
    return !hasSpec(task, service.path("Spec"))
        || (status.path("State").asText().endsWith("paused")
            && status.hasNonNull("StartedAt")
            && time(task.path("CreatedAt")).isBefore(time(status.path("StartedAt")))
            && !service.at("/Spec/EndpointSpec").equals(service.at("/PreviousSpec/EndpointSpec"))
            && service.has("PreviousSpec"));
  }

  /** Swarm replaces no task for a placement that its node still meets. */
  private static boolean hasSpec(JsonNode task, JsonNode spec) {
    return spec.path("TaskTemplate") instanceof ObjectNode template
        && task.path("Spec") instanceof ObjectNode own
        && comparable(template).equals(comparable(own));
  }

  private static JsonNode comparable(ObjectNode spec) {
    return spec.deepCopy().without(List.of("Placement", "Runtime"));
  }

  private static Instant time(JsonNode text) {
    return OffsetDateTime.parse(text.asText()).toInstant();
  }

  /** Returns the service with what its tasks have shown. */
  public Inventory.Service addTo(Inventory.Service service) {
    return new Inventory.Service(
        service.id(),
        service.spec(),
        service.ports(),
        service.tasks(),
        found.getOrDefault(service.id(), Rollout.SETTLED));
  }
}
