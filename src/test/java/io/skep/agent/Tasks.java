package io.skep.agent;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.protocol.AssignedTask;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Builds tasks for tests. */
public final class Tasks {
  /** The node to which all tasks are assigned. */
  public static final NodeId NODE = new NodeId("0fqpla2p6dkaxquii13dpnkwg");

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private Tasks() {}

  /** Returns an assigned task with this container spec, in Docker's JSON. */
  public static AssignedTask of(String id, String containerSpec) {
    return of(id, "{\"ContainerSpec\":" + containerSpec + "}", List.of());
  }

  /** Returns an assigned task with this task spec, in Docker's JSON, and published ports. */
  public static AssignedTask of(String id, String taskSpec, List<PortConfig> ports) {
    return on(NODE, id, taskSpec, ports);
  }

  /** Returns such a task on another node. */
  public static AssignedTask on(NodeId node, String id, String taskSpec, List<PortConfig> ports) {
    try {
      return new AssignedTask(
          new TaskId(id),
          new ServiceId("gb5mzpfsacyzo4xb64gkj6ocy"),
          "all",
          Map.of(),
          1,
          node,
          JSON.readValue(taskSpec, TaskSpec.class),
          new EndpointSpec("vip", ports),
          null,
          TaskState.RUNNING,
          new TaskStatus(
              Instant.EPOCH,
              TaskState.ASSIGNED,
              "scheduler assigned task to node",
              null,
              null,
              null),
          7);
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new IllegalArgumentException(taskSpec, e);
    }
  }

  /** Returns an assigned task with only an image. */
  public static AssignedTask of(String id) {
    return of(id, "{\"Image\":\"app\"}");
  }

  /** Returns the spec of the task's container. */
  public static ContainerSpec container(AssignedTask task) {
    return task.spec().containerSpec();
  }
}
