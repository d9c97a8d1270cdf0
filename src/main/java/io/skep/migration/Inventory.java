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
 * The objects of a swarm, Docker's or Skep's, each by its name.
 *
 * @param networks with the subnets that they have, also those that the swarm has chosen
 * @param networkNames by id, also of the predefined networks that services use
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
   * @param spec with the names of its secrets
   * @param storage the driver's id for it; empty until the driver has created it
   * @param attachedTo the nodes on which the swarm takes it to be
   */
  public record Volume(VolumeSpec spec, String storage, List<String> attachedTo) {}

  /** Whether the running tasks of a service have its spec. */
  public enum Rollout {
    SETTLED,
    UPDATING,
    /** Its update has stopped, and the old tasks have the previous spec. */
    PAUSED,
    /** Some tasks have a spec to which no rollback leads. */
    STUCK
  }

  /**
   * A service.
   *
   * @param ports with the numbers that the swarm has chosen
   * @param tasks the newest first; none in the swarm that is copied to
   * @param rollout null in a file of release 0.4
   */
  public record Service(
      String id,
      ServiceSpec spec,
      List<PortConfig> ports,
      List<Task> tasks,
      @Nullable Rollout rollout) {
    /** A service whose tasks have its spec. */
    public Service(String id, ServiceSpec spec, List<PortConfig> ports, List<Task> tasks) {
      this(id, spec, ports, tasks, Rollout.SETTLED);
    }

    /** Whether it is a copy with a slot whose host was not known. */
    public boolean lacksHost() {
      return DataHosts.of(spec).containsValue(SlotHosts.UNKNOWN);
    }

    Service with(ServiceSpec other) {
      return new Service(id, other, ports, tasks, rollout);
    }

    /** Returns how many tasks run. */
    public long running() {
      return tasks.stream().filter(Task::runs).count();
    }

    /** Whether its restart policy can leave a slot without a task. */
    boolean mayEnd() {
      RestartPolicy policy = RestartPolicy.of(spec.taskTemplate());
      return !policy.alwaysRestarts() || policy.attemptLimit() > 0;
    }

    /** Returns how many of its slots, or of its nodes if it is global, the swarm keeps going. */
    long liveSlots() {
      return tasks.stream()
          .filter(Task::isLive)
          .map(it -> it.slot() + (spec.isGlobal() ? it.node() : ""))
          .distinct()
          .count();
    }

    /**
     * Whether it has had tasks, and the swarm starts no more, as after a command that runs once.
     */
    boolean hasEnded() {
      return !tasks.isEmpty() && mayEnd() && liveSlots() == 0;
    }

    /** Whether some of its replicas have ended for good, and others go on. */
    boolean hasEndedInPart() {
      return mayEnd() && liveSlots() > 0 && liveSlots() < spec.replicas().orElse(0L);
    }
  }

  /**
   * A task.
   *
   * @param node its id; empty if the task has none
   * @param state as the API names it
   * @param wanted whether it should run, and has not ended
   * @param started whether it may have written to its volumes
   * @param retired whether the swarm is done with it; a task that it is about to replace is not
   */
  public record Task(
      long slot,
      String node,
      String state,
      boolean wanted,
      boolean started,
      @Nullable Boolean retired) {
    /** A file of release 0.4 does not say whether a task is retired. */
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

  /** A config, and its content in Base64. */
  public record Config(PayloadSpec spec, String data) {}

  /**
   * A node.
   *
   * @param manager the address of its control port; empty on a worker
   * @param facts all that constraints can refer to; null in a file of release 0.4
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
    /** Whether it meets a constraint, or the constraint refers to something that was not saved. */
    boolean mayMeet(Constraint constraint) {
      if (facts != null) {
        return constraint.matches(facts);
      }
      String role = manages() ? "manager" : "worker";
      return constraint.key().matches("(?i)node\\.ip|node\\.platform\\.arch|engine\\..*")
          || constraint.matches(
              new ConstrainedNode(id, hostname, "", role, system, "", labels, Map.of()));
    }

    Node withAvailability(String other) {
      return new Node(id, hostname, down, labels, other, manager, system, facts);
    }

    /** Whether it is a manager. */
    public boolean manages() {
      return !manager.isEmpty();
    }
  }

  /** Returns the node with this id. */
  public Optional<Node> node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /** Returns the nodes that are not down. */
  public List<Node> nodesUp() {
    return nodes.stream().filter(node -> !node.down()).toList();
  }

  /** Whether a node with this host name is not down. */
  public boolean hasHost(String hostname) {
    return nodesUp().stream().anyMatch(node -> node.hostname().equals(hostname));
  }

  /** Counts the tasks of a service that run, are meant to go on, and are not on these hosts. */
  public long steadyTasks(Service service, Set<String> except) {
    return RestartPolicy.of(service.spec().taskTemplate()).isPeriodic()
        ? 0
        : service.tasks().stream()
            .filter(Task::runs)
            .filter(
                task -> node(task.node()).filter(it -> !except.contains(it.hostname())).isPresent())
            .count();
  }

  /** Returns the same objects with other services. */
  public Inventory withServices(SortedMap<String, Service> others) {
    return new Inventory(others, networks, secrets, configs, nodes, networkNames, volumes);
  }

  /** Returns the same objects with other nodes. */
  public Inventory withNodes(List<Node> others) {
    return new Inventory(services, networks, secrets, configs, others, networkNames, volumes);
  }
}
