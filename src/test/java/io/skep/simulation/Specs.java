package io.skep.simulation;

import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Global;
import io.skep.model.spec.GlobalJob;
import io.skep.model.spec.Placement;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.Resources;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds specs for tests: start with one of the first methods, then change what matters. */
public record Specs(
    String name,
    ServiceMode mode,
    String image,
    @Nullable RestartPolicy restart,
    @Nullable UpdateConfig update,
    @Nullable UpdateConfig rollback,
    @Nullable Placement placement,
    @Nullable Resources reservations,
    @Nullable EndpointSpec endpoint,
    long force) {
  /** Creates a replicated service. */
  public static Specs replicated(String name, long replicas) {
    return of(name, new ServiceMode(new Replicated(replicas), null, null, null));
  }

  /** Creates a global service. */
  public static Specs global(String name) {
    return of(name, new ServiceMode(null, new Global(), null, null));
  }

  /** Creates a replicated job. */
  public static Specs job(String name, long concurrent, long total) {
    return of(name, new ServiceMode(null, null, new ReplicatedJob(concurrent, total), null));
  }

  /** Creates a global job. */
  public static Specs globalJob(String name) {
    return of(name, new ServiceMode(null, null, null, new GlobalJob()));
  }

  private static Specs of(String name, ServiceMode mode) {
    return new Specs(name, mode, "alpine:1", null, null, null, null, null, null, 0);
  }

  /** Sets the number of replicas. */
  public Specs replicas(long replicas) {
    ServiceMode other = new ServiceMode(new Replicated(replicas), null, null, null);
    return new Specs(
        name, other, image, restart, update, rollback, placement, reservations, endpoint, force);
  }

  /** Sets the mode. */
  public Specs mode(ServiceMode other) {
    return new Specs(
        name, other, image, restart, update, rollback, placement, reservations, endpoint, force);
  }

  /** Sets the image. */
  public Specs image(String other) {
    return new Specs(
        name, mode, other, restart, update, rollback, placement, reservations, endpoint, force);
  }

  /** Sets the restart policy. */
  public Specs restart(String condition, Duration delay, long attempts, Duration window) {
    return restart(new RestartPolicy(condition, delay.toNanos(), attempts, window.toNanos()));
  }

  /** Sets the restart policy, in which anything may be missing. */
  public Specs restart(RestartPolicy policy) {
    return new Specs(
        name, mode, image, policy, update, rollback, placement, reservations, endpoint, force);
  }

  /** Sets the config for updates and rollbacks. */
  public Specs update(UpdateConfig config) {
    return new Specs(
        name, mode, image, restart, config, config, placement, reservations, endpoint, force);
  }

  /** Sets the constraints. */
  public Specs constraints(String... constraints) {
    Placement with = new Placement(List.of(constraints), null, 0, null);
    return new Specs(
        name, mode, image, restart, update, rollback, with, reservations, endpoint, force);
  }

  /** Sets the placement. */
  public Specs placement(Placement other) {
    return new Specs(
        name, mode, image, restart, update, rollback, other, reservations, endpoint, force);
  }

  /** Sets the reservations: CPUs in 1e-9, memory in bytes. */
  public Specs reserving(long nanoCpus, long memory) {
    Resources with = new Resources(nanoCpus, memory, null);
    return new Specs(
        name, mode, image, restart, update, rollback, placement, with, endpoint, force);
  }

  /** Sets the endpoint. */
  public Specs endpoint(EndpointSpec other) {
    return new Specs(
        name, mode, image, restart, update, rollback, placement, reservations, other, force);
  }

  /** Increments the counter of forced updates. */
  public Specs forced() {
    return new Specs(
        name, mode, image, restart, update, rollback, placement, reservations, endpoint, force + 1);
  }

  /** Returns the task template. */
  public TaskSpec task() {
    return task(container(image));
  }

  private TaskSpec task(ContainerSpec container) {
    return new TaskSpec(
        container,
        null,
        null,
        reservations == null ? null : new ResourceRequirements(null, reservations, null, null),
        restart,
        placement,
        null,
        null,
        force,
        null);
  }

  /** Returns the service spec. */
  public ServiceSpec build() {
    return new ServiceSpec(name, Map.of(), task(), mode, update, rollback, null, endpoint);
  }

  /** Returns the service spec with these mounts. */
  public ServiceSpec mounting(Mount... mounts) {
    return build()
        .withTaskTemplate(
            task(container(image).withHostnameEnvMounts(null, null, List.of(mounts))));
  }

  /** Returns the writable mount of a named volume. */
  public static Mount volume(String name) {
    return new Mount(
        "volume", name, "/" + name.hashCode(), false, null, null, null, null, null, null);
  }

  private static ContainerSpec container(String image) {
    return new ContainerSpec(
        image, null, null, null, null, null, null, null, null, null, null, null, false, false,
        false, null, null, null, null, null, null, null, null, null, null, null, null, 0);
  }

  /** Returns the spec of a node. */
  public static NodeSpec node(String availability, Map<String, String> labels) {
    return new NodeSpec(null, labels, "worker", availability);
  }

  /** Returns the description of a node with this number of CPUs. */
  public static NodeDescription description(String hostname, long cpus) {
    return new NodeDescription(
        hostname,
        new Platform("x86_64", "linux"),
        new Resources(cpus * 1_000_000_000L, cpus << 30, null),
        new EngineDescription("1", null, null),
        null);
  }

  /** Returns the status of a node that is ready, or down. */
  public static NodeStatus status(boolean up) {
    return new NodeStatus(up ? NodeState.READY : NodeState.DOWN, null, "127.0.0.1");
  }
}
