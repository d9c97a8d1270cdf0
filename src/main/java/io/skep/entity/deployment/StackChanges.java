package io.skep.entity.deployment;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.model.VolumeId;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a deployment changes. Networks, secrets and configs come first, then cluster volumes,
 * and removals last.
 *
 * @param stops the containers that stop before any service changes
 * @param starts those that start again after all services have changed
 * @param images those that are pinned by their IDs, which must be on their nodes before anything
 *     stops
 */
public record StackChanges(
    List<NewNetwork> networks,
    List<PayloadStep> payloads,
    List<ServiceStep> services,
    List<SharedObject> removals,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<NewVolume> volumes,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ContainerStep> stops,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ContainerStep> starts,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ImageStep> images) {

  /** A network, secret, config or cluster volume. */
  public record SharedObject(EntityKind kind, String id, String name) {
    /** Returns its kind and name. */
    public String words() {
      return kind + " " + name;
    }

    public String persistenceId() {
      return kind.persistenceId(id);
    }
  }

  /** A network to create. */
  public record NewNetwork(SharedObject object, NetworkSpec spec) {}

  /** A cluster volume to create, or one that its driver has yet to create. It is never removed. */
  public record NewVolume(SharedObject object, VolumeSpec spec) {
    public VolumeId id() {
      return new VolumeId(object.id());
    }
  }

  /**
   * A secret or config to create, or to give other labels.
   *
   * @param from null for a new one
   * @param content null unless it is new
   */
  public record PayloadStep(
      SharedObject object,
      @Nullable PayloadSpec from,
      PayloadSpec to,
      @Nullable SealedBytes content) {}

  /** Copies the lists. */
  public StackChanges {
    networks = List.copyOf(networks);
    payloads = List.copyOf(payloads);
    services = List.copyOf(services);
    removals = List.copyOf(removals);
    volumes = volumes == null ? List.of() : List.copyOf(volumes);
    stops = stops == null ? List.of() : List.copyOf(stops);
    starts = starts == null ? List.of() : List.copyOf(starts);
    images = images == null ? List.of() : List.copyOf(images);
  }

  /** Changes without containers. */
  public StackChanges(
      List<NewNetwork> networks,
      List<PayloadStep> payloads,
      List<ServiceStep> services,
      List<SharedObject> removals,
      List<NewVolume> volumes) {
    this(networks, payloads, services, removals, volumes, List.of(), List.of(), List.of());
  }

  /** Changes without new cluster volumes. */
  public StackChanges(
      List<NewNetwork> networks,
      List<PayloadStep> payloads,
      List<ServiceStep> services,
      List<SharedObject> removals) {
    this(networks, payloads, services, removals, List.of());
  }

  /** Returns these changes with other containers to stop and to start. */
  public StackChanges withContainers(List<ContainerStep> stopped, List<ContainerStep> started) {
    return new StackChanges(
        networks, payloads, services, removals, volumes, stopped, started, images);
  }

  /** Returns these changes with other steps for the services. */
  public StackChanges withServices(List<ServiceStep> steps) {
    return new StackChanges(networks, payloads, steps, removals, volumes, stops, starts, images);
  }

  /** Returns these changes with other images to send. */
  public StackChanges withImages(List<ImageStep> sent) {
    return new StackChanges(networks, payloads, services, removals, volumes, stops, starts, sent);
  }

  /** Whether it stops or starts containers of a Compose project. */
  public boolean hasContainers() {
    return !stops.isEmpty() || !starts.isEmpty();
  }

  /** Whether there is anything to do. */
  public boolean any() {
    return !networks.isEmpty()
        || !payloads.isEmpty()
        || !removals.isEmpty()
        || !volumes.isEmpty()
        || hasContainers()
        || services.stream().anyMatch(ServiceStep::changes);
  }

  /** Returns the networks, secrets and configs that it creates. */
  public List<SharedObject> created() {
    return Stream.concat(
            networks.stream().map(NewNetwork::object),
            payloads.stream().filter(each -> each.from() == null).map(PayloadStep::object))
        .toList();
  }

  /** Returns the step for the service with this name. */
  public Optional<ServiceStep> service(String name) {
    return services.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /**
   * Returns only what it does to which service, and its volumes and containers, which outlast it.
   */
  StackChanges outline() {
    return new StackChanges(
        List.of(),
        List.of(),
        services.stream().map(ServiceStep::outline).toList(),
        List.of(),
        volumes,
        stops,
        starts,
        List.of());
  }

  /** Whether these create a cluster volume that a service mounts. */
  public boolean providesFor(ServiceSpec service) {
    return ClusterMount.of(service.taskTemplate()).stream()
        .anyMatch(mount -> volumes.stream().anyMatch(each -> mount.selects(each.spec())));
  }
}
