package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.spec.NodeNetwork;
import io.skep.model.volume.TaskVolume;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node needs to run a task besides its spec; sent as JSON with the assignment.
 *
 * @param hostname the node's hostname; {@code os} and {@code architecture} are the node's too
 * @param payloads the secrets and configs that the task refers to; the agent never stores them
 * @param networksNotCarried the names of the task's overlay networks, for older nodes, which run
 *     the container without them
 * @param networks the networks that the node creates itself, for as long as it has a task in them
 * @param overlays the task's attachments to overlay networks; older nodes ignore them
 * @param devices whether the node may pass through the devices that the task's labels name; older
 *     leaders did not check who set those labels, and never send true
 * @param volumes the cluster volumes that the scheduler has chosen for the task's mounts
 * @param drivers the progress of fetching secrets from driver plugins; null if the task needs none
 * @param options like {@code devices}, for the container options that the task's labels name
 * @param homes until the task has a container: the mount sources whose data the swarm believes to
 *     be on this host
 * @param required those {@code homes} that must exist, because a task wrote to them under an
 *     earlier node ID. That node may have been another host with the same name and address.
 * @param localVolumes until the task runs: the volumes that it expects to find here, or null. If
 *     the swarm's storage format is below 5, {@code homes} and {@code required} are set instead.
 * @param asCompose whether the task has Docker Compose semantics, in a swarm with {@link
 *     io.skep.model.Default#COMPOSE_CONTAINERS}
 * @param ownAddress whether the service's name resolves to the task's own address, and so needs no
 *     entry in its {@code /etc/hosts}
 * @param previousContainer until the task runs: the ID of the container that it reuses, if any
 */
public record TaskDependencies(
    String hostname,
    String os,
    String architecture,
    List<Payload> payloads,
    List<String> networksNotCarried,
    List<NodeNetwork> networks,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<OverlayAttachment> overlays,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean devices,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<TaskVolume> volumes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable DriverSupply drivers,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean options,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> homes,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> required,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<ExpectedVolume> localVolumes,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean asCompose,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ownAddress,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String previousContainer) {
  public static final TaskDependencies NONE =
      new TaskDependencies("", "", "", List.of(), List.of(), List.of(), List.of());

  public TaskDependencies {
    payloads = orEmpty(payloads);
    networksNotCarried = orEmpty(networksNotCarried);
    networks = orEmpty(networks);
    overlays = orEmpty(overlays);
    volumes = orEmpty(volumes);
    homes = orEmpty(homes);
    required = orEmpty(required);
    localVolumes = Immutable.list(localVolumes);
  }

  public TaskDependencies(
      String hostname,
      String os,
      String architecture,
      List<Payload> payloads,
      List<String> networksNotCarried,
      List<NodeNetwork> networks,
      List<OverlayAttachment> overlays) {
    this(
        hostname,
        os,
        architecture,
        payloads,
        networksNotCarried,
        networks,
        overlays,
        false,
        List.of(),
        null,
        false,
        List.of(),
        List.of(),
        null,
        false,
        false,
        null);
  }

  /** Older managers omit some lists. */
  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : List.copyOf(list);
  }

  /** Returns a copy without the secrets and configs, which must not be written to disk. */
  public TaskDependencies withoutPayloads() {
    return withPayloads(List.of(), drivers);
  }

  public TaskDependencies withPayloads(List<Payload> newPayloads, @Nullable DriverSupply supply) {
    return new TaskDependencies(
        hostname,
        os,
        architecture,
        newPayloads,
        networksNotCarried,
        networks,
        overlays,
        devices,
        volumes,
        supply,
        options,
        homes,
        required,
        localVolumes,
        asCompose,
        ownAddress,
        previousContainer);
  }
}
