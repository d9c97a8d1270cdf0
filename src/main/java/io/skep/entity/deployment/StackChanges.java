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
 * All changes of one deployment of a stack, which may replace a running Compose project. Networks,
 * secrets and configs are applied first, then cluster (CSI) volumes, and removals last.
 *
 * @param payloads the secrets and configs to create or relabel
 * @param stops the Compose containers to stop before any service changes
 * @param starts the Compose containers to start again after all services have changed
 * @param images images pinned by ID, which must be on their nodes before anything stops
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
    public String kindAndName() {
      return kind + " " + name;
    }

    public String persistenceId() {
      return kind.persistenceId(id);
    }
  }

  public record NewNetwork(SharedObject object, NetworkSpec spec) {}

  /** A cluster volume to create, or that awaits its driver. A deployment never removes one. */
  public record NewVolume(SharedObject object, VolumeSpec spec) {
    public VolumeId id() {
      return new VolumeId(object.id());
    }
  }

  /** A secret or config to create ({@code from} is null) or relabel ({@code content} is null). */
  public record PayloadStep(
      SharedObject object,
      @Nullable PayloadSpec from,
      PayloadSpec to,
      @Nullable SealedBytes content) {}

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

  public StackChanges(
      List<NewNetwork> networks,
      List<PayloadStep> payloads,
      List<ServiceStep> services,
      List<SharedObject> removals,
      List<NewVolume> volumes) {
    this(networks, payloads, services, removals, volumes, List.of(), List.of(), List.of());
  }

  public StackChanges(
      List<NewNetwork> networks,
      List<PayloadStep> payloads,
      List<ServiceStep> services,
      List<SharedObject> removals) {
    this(networks, payloads, services, removals, List.of());
  }

  public StackChanges withContainers(List<ContainerStep> stopped, List<ContainerStep> started) {
    return new StackChanges(
        networks, payloads, services, removals, volumes, stopped, started, images);
  }

  public StackChanges withServices(List<ServiceStep> steps) {
    return new StackChanges(networks, payloads, steps, removals, volumes, stops, starts, images);
  }

  public StackChanges withImages(List<ImageStep> newImages) {
    return new StackChanges(
        networks, payloads, services, removals, volumes, stops, starts, newImages);
  }

  public boolean changesComposeContainers() {
    return !stops.isEmpty() || !starts.isEmpty();
  }

  public boolean hasChanges() {
    return !networks.isEmpty()
        || !payloads.isEmpty()
        || !removals.isEmpty()
        || !volumes.isEmpty()
        || changesComposeContainers()
        || services.stream().anyMatch(ServiceStep::changesService);
  }

  /** Returns the networks, secrets and configs to create. */
  public List<SharedObject> objectsToCreate() {
    return Stream.concat(
            networks.stream().map(NewNetwork::object),
            payloads.stream().filter(each -> each.from() == null).map(PayloadStep::object))
        .toList();
  }

  public Optional<ServiceStep> service(String name) {
    return services.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /**
   * Returns what is retained after the deployment ends: the action for each service, and the
   * volumes and containers, which outlive the deployment.
   */
  StackChanges withoutSpecs() {
    return new StackChanges(
        List.of(),
        List.of(),
        services.stream().map(ServiceStep::summary).toList(),
        List.of(),
        volumes,
        stops,
        starts,
        List.of());
  }

  public boolean createsVolumeFor(ServiceSpec service) {
    return ClusterMount.of(service.taskTemplate()).stream()
        .anyMatch(mount -> volumes.stream().anyMatch(each -> mount.selects(each.spec())));
  }
}
