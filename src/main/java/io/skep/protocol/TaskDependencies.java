package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.spec.NodeNetwork;
import io.skep.model.volume.TaskVolume;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a task needs to know about its node, and what it depends on.
 *
 * @param hostname of the node
 * @param os of the node, such as {@code linux}
 * @param architecture of the node, such as {@code x86_64}
 * @param payloads the secrets and configs that the task refers to; the agent never stores them
 * @param networksNotCarried names of the task's overlay networks, without which older nodes run the
 *     container
 * @param networks the networks that the node creates itself, for as long as it has a task in them
 * @param overlays the task's attachments to overlay networks; older nodes run the container without
 *     them
 * @param devices whether the leader vouches for the devices in the task's labels; older ones have
 *     not checked who set them
 * @param volumes the cluster volumes that the scheduler has chosen for its mounts
 * @param drivers null unless the task needs values from secret drivers
 * @param options whether the leader vouches for the task's container options, as for its devices
 * @param homes until it has a container: the sources of its mounts whose data the swarm believes on
 *     this host
 * @param required those of them that an earlier node has written, and that the task must find. That
 *     node may have been on another host with the same name and address.
 * @param localVolumes until it runs: the records of the volumes that it may mount on this node;
 *     null if there are none. A swarm below format 5 sets {@code homes} and {@code required}
 *     instead.
 * @param asCompose whether the task has Compose's rules in a swarm with {@link
 *     io.skep.model.Default#COMPOSE_CONTAINERS}
 * @param ownAddress whether the name of its service leads to its own address, and so needs no entry
 *     in its {@code /etc/hosts}
 * @param previousContainer until it runs: the ID of the container that it reuses; null if it gets a
 *     new one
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
  /** No information. */
  public static final TaskDependencies NONE =
      new TaskDependencies("", "", "", List.of(), List.of(), List.of(), List.of());

  /** Copies the lists. */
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

  /** Those of a task without devices and cluster volumes. */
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

  /** Replaces a list that older managers do not send. */
  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : List.copyOf(list);
  }

  /** Returns the same dependencies without the payloads, which must not be written to disk. */
  public TaskDependencies bare() {
    return supplied(List.of(), drivers);
  }

  /** Returns the same dependencies with other payloads. */
  public TaskDependencies supplied(List<Payload> others, @Nullable DriverSupply supply) {
    return new TaskDependencies(
        hostname,
        os,
        architecture,
        others,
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
