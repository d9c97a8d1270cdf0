package io.skep.migration;

import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.constraint.Constraint;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the objects of a Docker Swarm or a Skep swarm, by name, for planning an import.
 *
 * @param networks with their actual subnets, including automatically assigned ones
 * @param networkNames by network ID, including the predefined networks that services use
 */
public record Inventory(
    SortedMap<String, Service> services,
    SortedMap<String, NetworkSpec> networks,
    SortedMap<String, PayloadSpec> secrets,
    SortedMap<String, Config> configs,
    List<Node> nodes,
    Map<String, String> networkNames,
    SortedMap<String, Volume> volumes) {
  /**
   * A cluster volume.
   *
   * @param spec with secret names in place of IDs
   * @param storage the driver's volume ID; empty until the driver has created the volume
   * @param attachedTo the nodes to which the swarm believes it is attached
   */
  public record Volume(VolumeSpec spec, String storage, List<String> attachedTo) {}

  /** Whether the running tasks of a service match its current spec. */
  public enum Rollout {
    SETTLED,
    UPDATING,
    /** An update is paused, and the outdated tasks have the previous spec. */
    PAUSED,
    /** Some tasks have neither the current nor the previous spec, so a rollback cannot help. */
    STUCK
  }

  /**
   * A service.
   *
   * @param ports including automatically assigned port numbers
   * @param tasks newest first; empty in the target of an import
   * @param rollout null if Skep 0.4 saved the inventory
   */
  public record Service(
      String id,
      ServiceSpec spec,
      List<PortConfig> ports,
      List<Task> tasks,
      @Nullable Rollout rollout) {
    public Service(String id, ServiceSpec spec, List<PortConfig> ports, List<Task> tasks) {
      this(id, spec, ports, tasks, Rollout.SETTLED);
    }

    /** Whether the import could not find out which host has the volumes of a slot (replica). */
    public boolean hasUnknownDataHost() {
      return DataHosts.of(spec).containsValue(SlotHosts.UNKNOWN);
    }

    Service withSpec(ServiceSpec other) {
      return new Service(id, other, ports, tasks, rollout);
    }

    public long runningCount() {
      return tasks.stream().filter(Task::runs).count();
    }

    /** Whether its restart policy can leave a slot permanently without a task. */
    boolean mayStopRestarting() {
      RestartPolicy policy = RestartPolicy.of(spec.taskTemplate());
      return !policy.alwaysRestarts() || policy.attemptLimit() > 0;
    }

    /** Counts its slots (nodes, if it is global) whose task runs or will be restarted. */
    long liveSlots() {
      return tasks.stream()
          .filter(Task::isLive)
          .map(it -> it.slot() + (spec.isGlobal() ? it.node() : ""))
          .distinct()
          .count();
    }

    /** Whether it has had tasks and the swarm starts no more, as after a one-shot command. */
    boolean hasEndedForGood() {
      return !tasks.isEmpty() && mayStopRestarting() && liveSlots() == 0;
    }

    /** Whether some of its replicas have ended permanently while others are live. */
    boolean hasPartlyEnded() {
      return mayStopRestarting() && liveSlots() > 0 && liveSlots() < spec.replicas().orElse(0L);
    }
  }

  /**
   * A task.
   *
   * @param node the node ID; empty if the task is unassigned
   * @param state as the API names it
   * @param wanted whether it should run, and has not ended
   * @param started whether it may have written to its volumes
   * @param retired whether its desired state is shutdown; a task awaiting a restart is not retired
   */
  public record Task(
      long slot,
      String node,
      String state,
      boolean wanted,
      boolean started,
      @Nullable Boolean retired) {
    /** An inventory that Skep 0.4 saved does not say whether a task is retired. */
    public Task {
      retired = Objects.requireNonNullElse(retired, !wanted);
    }

    boolean isLive() {
      return Boolean.FALSE.equals(retired);
    }

    boolean runs() {
      return wanted && state.equals("running");
    }
  }

  /** A config, with its content in Base64. */
  public record Config(PayloadSpec spec, String data) {}

  /**
   * A node.
   *
   * @param manager the address of its control port; empty on a worker
   * @param system the operating system
   * @param facts the attributes that constraints can refer to; null if Skep 0.4 saved the inventory
   */
  public record Node(
      String id,
      String hostname,
      boolean down,
      Map<String, String> labels,
      String availability,
      String manager,
      String system,
      @Nullable ConstrainedNode facts) {
    /** Whether it satisfies a constraint; true if the needed attribute was not saved. */
    boolean maySatisfy(Constraint constraint) {
      if (facts != null) {
        return constraint.matches(facts);
      }
      String role = hasManagerRole() ? "manager" : "worker";
      return constraint.key().matches("(?i)node\\.ip|node\\.platform\\.arch|engine\\..*")
          || constraint.matches(
              new ConstrainedNode(id, hostname, "", role, system, "", labels, Map.of()));
    }

    Node withAvailability(String other) {
      return new Node(id, hostname, down, labels, other, manager, system, facts);
    }

    public boolean hasManagerRole() {
      return !manager.isEmpty();
    }
  }

  public Optional<Node> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  public List<Node> nodesUp() {
    return nodes.stream().filter(node -> !node.down()).toList();
  }

  public boolean isHostUp(String hostname) {
    return nodesUp().stream().anyMatch(node -> node.hostname().equals(hostname));
  }

  /** Counts a service's running tasks outside the excluded hosts; 0 if it runs periodically. */
  public long longRunningTasks(Service service, Set<String> excludedHosts) {
    return RestartPolicy.of(service.spec().taskTemplate()).isPeriodic()
        ? 0
        : service.tasks().stream()
            .filter(Task::runs)
            .filter(
                task ->
                    node(task.node())
                        .filter(it -> !excludedHosts.contains(it.hostname()))
                        .isPresent())
            .count();
  }

  public Inventory withServices(SortedMap<String, Service> others) {
    return new Inventory(others, networks, secrets, configs, nodes, networkNames, volumes);
  }

  public Inventory withNodes(List<Node> others) {
    return new Inventory(services, networks, secrets, configs, others, networkNames, volumes);
  }
}
