package io.skep.dispatcher;

import io.skep.entity.cluster.Cluster;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Decrypter;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Sealed;
import io.skep.model.TaskId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.swarm.TaskDefaults;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.RegistryAuth;
import io.skep.state.Endpoints;
import io.skep.state.LocalData;
import io.skep.state.RollbackCredentials;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.VolumeBackups;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the task assignments that are sent to a node. They include ended tasks, because the agent
 * keeps their containers until the tasks are removed.
 */
final class AssignmentBuilder {
  /** How many of a task's routing mesh ports are sent to its node, per protocol. */
  private static final int MAX_MESH_PORTS = 64;

  private final Decrypter decrypter;
  private final AssignedDependencies dependencies;

  AssignmentBuilder(Decrypter decrypter) {
    this.decrypter = decrypter;
    this.dependencies = new AssignedDependencies(decrypter);
  }

  /** Returns the node's assignments; {@code needPayloads} always get secrets and configs. */
  List<AssignedTask> all(SwarmView view, NodeId node, List<TaskId> needPayloads) {
    Set<TaskId> forced = Set.copyOf(needPayloads);
    List<AssignedTask> tasks = new ArrayList<>();
    for (TaskId id : view.tasksOn(node)) {
      of(view, id, forced.contains(id)).ifPresent(tasks::add);
    }
    return tasks;
  }

  /** Returns the assignment of a task; empty if it has no node yet, or was removed. */
  Optional<AssignedTask> of(SwarmView view, TaskId id) {
    return of(view, id, false);
  }

  Optional<AssignedTask> of(SwarmView view, TaskId id, boolean forcePayloads) {
    Versioned<Task> entry = view.tasks().get(id);
    if (entry == null) {
      return Optional.empty();
    }
    Task task = entry.value();
    NodeId node = nodeOf(task);
    if (node == null) {
      return Optional.empty();
    }
    AssignedNetworks networks = AssignedNetworks.of(view, task);
    return Optional.of(
        new AssignedTask(
            id,
            task.serviceId(),
            task.serviceName(),
            // Adds the anonymous volumes that an earlier service of this name took over.
            new LocalData(view).retainedVolumes().labelsWithAdoptedVolumes(task),
            task.slot(),
            node,
            networks.withEngineNetworks( // only networks that the Docker Engine has itself
                withDefaultLogDriver(
                    // changes only backup jobs
                    new VolumeBackups(new LocalData(view)).specWithBackupEnv(task, node),
                    view.cluster())),
            truncatePorts(task.endpoint()),
            task.resources(),
            task.desired(),
            task.status(),
            entry.desiredIndex(), // the event that last changed the desired state
            registryAuth(view, task),
            dependencies.of(view, task, node, networks, forcePayloads)));
  }

  static Optional<NodeId> node(SwarmView view, TaskId id) {
    Versioned<Task> entry = view.tasks().get(id);
    return entry == null ? Optional.empty() : Optional.ofNullable(nodeOf(entry.value()));
  }

  /**
   * Truncates the list of routing mesh ports, because twenty tasks with 10,000 ports each would not
   * fit into one message. The node gets the full list once, with the service. For a task, it only
   * needs to know that mesh ports exist, and a few on which the task should be listening.
   */
  static @Nullable EndpointSpec truncatePorts(@Nullable EndpointSpec endpoint) {
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    if (endpoint == null || ports == null || ports.size() <= MAX_MESH_PORTS) {
      return endpoint;
    }
    Map<String, Integer> seen = new HashMap<>();
    List<PortConfig> retained = new ArrayList<>();
    for (PortConfig port : ports) {
      if (!Endpoints.isIngress(port)
          || seen.merge(String.valueOf(port.protocol()), 1, Integer::sum) <= MAX_MESH_PORTS) {
        retained.add(port);
      }
    }
    return new EndpointSpec(endpoint.mode(), retained);
  }

  private static @Nullable NodeId nodeOf(Task task) {
    return task.state().compareTo(TaskState.ASSIGNED) < 0 ? null : task.nodeId();
  }

  /**
   * Returns the registry credentials for the task's image; null for an ended task. A task that runs
   * the previous spec's image gets the credentials that a rollback would use.
   */
  private @Nullable RegistryAuth registryAuth(SwarmView view, Task task) {
    Service service =
        view.service(OneOffNames.realServiceId(task.serviceId()))
            .map(Versioned::value)
            .orElse(null);
    if (service == null || task.state().isTerminal()) {
      return null;
    }
    String image = image(task.spec());
    ServiceSpec previous = service.previousSpec();
    boolean runsPreviousImage =
        previous != null
            && !Objects.equals(image, image(service.spec().taskTemplate()))
            && Objects.equals(image, image(previous.taskTemplate()));
    Sealed encryptedAuth =
        runsPreviousImage
                && !Objects.equals(service.previousRegistryAuth(), service.registryAuth())
                && !RollbackCredentials.keepsRegistryAuth(
                    view, OneOffNames.realServiceId(task.serviceId()))
            ? service.previousRegistryAuth()
            : service.registryAuth();
    return encryptedAuth == null ? null : new RegistryAuth(decrypter.decrypt(encryptedAuth));
  }

  private static @Nullable String image(@Nullable TaskSpec spec) {
    ContainerSpec container = spec == null ? null : spec.containerSpec();
    return container == null ? null : container.image();
  }

  private static TaskSpec withDefaultLogDriver(
      TaskSpec spec, @Nullable Versioned<Cluster> cluster) {
    SwarmSpec swarm = cluster == null ? null : cluster.value().spec();
    TaskDefaults defaults = swarm == null ? null : swarm.taskDefaults();
    LogDriver driver = defaults == null ? null : defaults.logDriver();
    return driver == null || spec.logDriver() != null ? spec : spec.withLogDriver(driver);
  }
}
