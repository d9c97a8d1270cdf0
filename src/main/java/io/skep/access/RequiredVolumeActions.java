package io.skep.access;

import io.skep.model.Immutable;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the extra permissions (actions) needed to create or mount a cluster volume.
 *
 * <p>A mount names a volume or group that may be created later, so labels alone cannot keep teams
 * apart. Creating and mounting therefore both need the right to the name, as for a local volume.
 */
public final class RequiredVolumeActions {
  private RequiredVolumeActions() {}

  /** Returns the actions needed to add the mount to a service with the given labels. */
  static List<Action> toMount(
      ClusterMount mount,
      @Nullable Map<String, String> serviceLabels,
      ReferenceResolver references) {
    String name = mount.group().orElse(mount.source());
    if (name.isEmpty() && mount.group().isPresent()) {
      // An empty group name selects any volume that has no group.
      return List.of(new Action(Verb.USE, Kind.VOLUME), new Action(Verb.USE, Kind.CLUSTER_VOLUME));
    }
    List<Action> actions = new ArrayList<>(List.of(toUseName(name)));
    List<VolumeSpec> existing = references.volumes(mount);
    existing.forEach(volume -> actions.add(clusterVolumeAction(Verb.USE, volume.labels())));
    if (existing.isEmpty() || mount.group().isPresent()) {
      actions.add(clusterVolumeAction(Verb.USE, serviceLabels));
    }
    return actions;
  }

  /** Returns the actions needed to create a volume. Its spec must name its secrets by ID. */
  public static List<Action> toCreate(VolumeSpec volume, ReferenceResolver references) {
    List<Action> actions = new ArrayList<>(List.of(toUseName(volume.name())));
    String group = volume.clusterVolumeSpec().group();
    if (group != null) {
      actions.add(toUseName(group));
    }
    for (ClusterVolumeSpec.Credential each : volume.clusterVolumeSpec().secrets()) {
      Map<String, String> labels =
          Immutable.sortedOrEmpty(references.secret(each.secret()).labels());
      actions.add(new Action(Verb.USE, Kind.SECRET, labels));
    }
    if (HostAccess.isGrantedBy(volume)) { // driver options, mount flags or a block device
      actions.add(clusterVolumeAction(Verb.PRIVILEGED, volume.labels()));
    }
    return actions;
  }

  /**
   * Returns the create actions for the labels of each service that would mount the new volume, and
   * of each volume in its group. Requiring them keeps a team from planting its volume in another
   * team's service, even if both may use the name.
   */
  public static List<Action> toCreateAlongside(
      VolumeSpec volume, Stream<ServiceSpec> services, Stream<VolumeSpec> volumes) {
    String group = volume.clusterVolumeSpec().group();
    return Stream.concat(
            services
                .filter(
                    each ->
                        ClusterMount.of(each.taskTemplate()).stream()
                            .anyMatch(mount -> mount.selects(volume)))
                .map(each -> clusterVolumeAction(Verb.CREATE, each.labels())),
            volumes
                .filter(each -> group != null && group.equals(each.clusterVolumeSpec().group()))
                .map(each -> clusterVolumeAction(Verb.CREATE, each.labels())))
        .distinct()
        .toList();
  }

  private static Action toUseName(String name) {
    return new Action(Verb.USE, Kind.VOLUME, Map.of(VolumeNames.NAME_LABEL, name));
  }

  private static Action clusterVolumeAction(Verb verb, @Nullable Map<String, String> labels) {
    return new Action(verb, Kind.CLUSTER_VOLUME, Immutable.sortedOrEmpty(labels));
  }
}
