package io.skep.api.task;

import com.fasterxml.jackson.core.JsonGenerator;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.GoTime;
import io.skep.api.json.MetaJson;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.spec.validation.StrictFields;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encodes tasks as Docker's API shows them; a one-off ("skep run") task under its service. */
final class TaskJson {
  private TaskJson() {}

  /** Encodes a task. Its service tells if it is a job task, as a service's mode never changes. */
  static byte[] render(SwarmView view, TaskId id, Versioned<Task> entry) {
    return render(view, id, entry, entry.value().status().err());
  }

  static byte[] render(SwarmView view, TaskId id, Versioned<Task> entry, @Nullable String error) {
    boolean isJob =
        entry.value().desired() == TaskState.COMPLETE
            || view.service(entry.value().serviceId())
                .filter(service -> service.value().spec().runsToCompletion())
                .isPresent();
    return DockerMapper.write(json -> write(json, view, id, entry, isJob, error));
  }

  private static void write(
      JsonGenerator json,
      SwarmView view,
      TaskId id,
      Versioned<Task> entry,
      boolean isJob,
      @Nullable String error)
      throws IOException {
    Task task = entry.value();
    json.writeStartObject();
    MetaJson.write(
        json,
        id.value(),
        entry.index(),
        entry.wallClockCreatedAt(task.createdAt()), // stored times are shifted after clock jumps
        entry.wallClockUpdatedAt(task.updatedAt()));
    json.writeObjectFieldStart("Labels");
    json.writeEndObject();
    json.writeObjectField("Spec", StrictFields.parsableByClients(task.spec()).withRuntime(null));
    json.writeStringField("ServiceID", OneOffNames.realServiceId(task.serviceId()).value());
    if (task.slot() != 0) {
      json.writeNumberField("Slot", task.slot());
    }
    if (task.nodeId() != null) {
      json.writeStringField("NodeID", task.nodeId().value());
    }
    writeStatus(json, task.status(), error);
    json.writeStringField("DesiredState", task.desired().toString());
    Optional<Versioned<Service>> service = view.service(task.serviceId());
    if (service.isPresent()) {
      TaskNetworksJson.write(json, view, task, service.get().value().spec());
    }
    List<GenericResource> resources = task.resources();
    if (resources != null && !resources.isEmpty()) {
      json.writeObjectField("GenericResources", resources);
    }
    if (isJob) {
      MetaJson.version(json, "JobIteration", task.revision() - 1);
    }
    if (!task.volumes().isEmpty()) {
      json.writeObjectField("Volumes", task.volumes());
    }
    json.writeEndObject();
  }

  private static void writeStatus(JsonGenerator json, TaskStatus status, @Nullable String error)
      throws IOException {
    json.writeObjectFieldStart("Status");
    if (status.timestamp() != null) {
      json.writeStringField("Timestamp", GoTime.format(status.timestamp()));
    }
    writeIfNotEmpty(json, "State", status.state() == null ? null : status.state().toString());
    writeIfNotEmpty(json, "Message", status.message());
    writeIfNotEmpty(json, "Err", error);
    ContainerStatus container = status.containerStatus();
    if (container != null && !isBeforeStart(status.state())) {
      json.writeObjectFieldStart("ContainerStatus");
      String containerId = container.containerId();
      json.writeStringField("ContainerID", containerId == null ? "" : containerId);
      json.writeNumberField("PID", container.pid());
      json.writeNumberField("ExitCode", container.exitCode());
      json.writeEndObject();
    }
    PortStatus ports = status.portStatus();
    json.writeObjectField("PortStatus", ports == null ? new PortStatus(null) : ports);
    json.writeEndObject();
  }

  /** Swarm does not show a task's container before the task has reached STARTING. */
  private static boolean isBeforeStart(@Nullable TaskState state) {
    return state != null && TaskState.STARTING.isAfter(state);
  }

  private static void writeIfNotEmpty(JsonGenerator json, String name, @Nullable String value)
      throws IOException {
    if (value != null && !value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }
}
