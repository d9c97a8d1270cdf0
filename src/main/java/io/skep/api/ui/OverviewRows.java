package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.exec.TaskContainer;
import io.skep.api.health.Verdicts;
import io.skep.api.http.Json;
import io.skep.api.resource.ObjectLookup;
import io.skep.automation.CronPlanner;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Resources;
import io.skep.model.stack.StackSpec;
import io.skep.scheduler.NodeReservations;
import io.skep.state.CanaryProgress;
import io.skep.state.SwarmView;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes nodes, services and tasks as the JSON rows of the dashboard's {@link Overview}. */
final class OverviewRows {
  private OverviewRows() {}

  static ObjectNode node(Node node, NodeReservations reserved) {
    NodeDescription description = node.description();
    ManagerStatus managerStatus = node.managerStatus();
    ObjectNode row = rowWithResources("node", description == null ? null : description.resources());
    for (NodeCondition each : node.conditions()) {
      ObjectNode json = row.withArrayProperty("conditions").addObject();
      json.put("summary", each.summary()).put("message", each.message());
      Optional.ofNullable(each.since()).ifPresent(time -> json.put("since", time.toEpochMilli()));
    }
    return row.put("name", ObjectLookup.hostname(node))
        .put(
            "role", managerStatus != null && managerStatus.leader() ? "leader" : node.spec().role())
        .put("availability", node.spec().availability())
        .put("state", node.status().state())
        .put("message", node.status().message())
        .put("tasks", reserved.tasks())
        .put("reservedCpus", reserved.nanoCpus() / 1e9)
        .put("reservedMemory", reserved.memoryBytes())
        .set("health", Verdicts.json(HealthVerdict.ofNode(node, reserved.tasks())));
  }

  static ObjectNode service(Service service, ServiceHealth health) {
    ServiceSpec spec = service.spec();
    UpdateStatus update = service.updateStatus();
    ObjectNode row =
        Json.object()
            .put("kind", "service")
            .put("name", service.name())
            .put("image", spec.image())
            .put("revision", service.revision())
            .put("job", spec.runsToCompletion())
            .put("mode", mode(spec))
            .put("running", health.running())
            .put("desired", health.desired());
    row.set("health", Verdicts.json(health.verdict()));
    if (spec.runsToCompletion()) {
      row.put("completed", health.completed());
    }
    spec.label(StackSpec.NAMESPACE).ifPresent(stack -> row.put("stack", stack));
    spec.replicas().ifPresent(replicas -> row.put("replicas", replicas));
    CronPlanner.nextRun(service, service.updatedAt())
        .ifPresent(due -> row.put("nextRun", due.toEpochMilli()));
    return update == null
        ? row
        : row.put("update", update.state()).put("message", update.displayMessage());
  }

  static ObjectNode canaries(CanaryProgress progress) {
    ObjectNode json =
        Json.object()
            .put("revision", progress.phase().since()) // the canaries' revision
            .put("stableRevision", progress.phase().stable())
            .put("wanted", progress.desiredCount())
            .put("healthy", progress.healthyCount())
            .put("ready", progress.isReady());
    progress.promotesAt().ifPresent(time -> json.put("promotesAt", time.toEpochMilli()));
    progress.deadline().ifPresent(time -> json.put("deadline", time.toEpochMilli()));
    return json;
  }

  private static String mode(ServiceSpec spec) {
    return (spec.isGlobal() ? "global" : "replicated") + (spec.runsToCompletion() ? "-job" : "");
  }

  static String host(SwarmView view, @Nullable NodeId node) {
    return Optional.ofNullable(node)
        .flatMap(view::node)
        .map(each -> ObjectLookup.hostname(each.value()))
        .orElse("");
  }

  /** Returns the name that all tasks of a slot (a replica, or a global service's node) have. */
  static String slotName(String service, long slot, String host) {
    return service + "." + (slot > 0 ? Long.toString(slot) : host);
  }

  static ObjectNode task(SwarmView view, Task task) {
    NodeId node = task.nodeId();
    String host = host(view, node);
    ResourceRequirements resources = task.spec().resources();
    boolean failed =
        view.service(task.serviceId()).filter(it -> task.hasFailed(it.value().spec())).isPresent();
    ObjectNode row =
        rowWithResources("task", resources == null ? null : resources.reservations())
            .put("name", slotName(task.serviceName(), task.slot(), host))
            .put("service", task.serviceId().value())
            .put("slot", task.slot())
            .put("revision", task.revision())
            .put("node", node == null ? "" : node.value())
            .put("host", host)
            .put("image", task.spec().image().replaceFirst("@.*", ""))
            .put("state", task.state().toString())
            .put("wanted", task.isRunnable()) // should run, and has not ended
            .put("failed", failed)
            .put("error", task.status().err())
            .put(
                "time",
                Objects.requireNonNullElse(task.endedAt(), task.updatedAt()).toEpochMilli());
    TaskContainer.idOf(task)
        .ifPresent(id -> row.put("container", id.substring(0, Math.min(12, id.length()))));
    ContainerStatus container = task.status().containerStatus();
    return container != null && row.has("container") && task.state().isTerminal()
        ? row.put("exitCode", container.exitCode())
        : row;
  }

  private static ObjectNode rowWithResources(String kind, @Nullable Resources resources) {
    ObjectNode row = Json.object().put("kind", kind);
    return resources == null
        ? row
        : row.put("cpus", resources.nanoCpus() / 1e9).put("memory", resources.memoryBytes());
  }
}
