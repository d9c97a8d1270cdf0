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
 * The actions that cluster volumes need beyond the verb of a request.
 *
 * <p>A mount names a volume or a group that may be created later, so labels alone cannot keep teams
 * apart. Both sides therefore need the right to that name, as for a local volume.
 */
public final class VolumeNeeds {
  private VolumeNeeds() {}

  /** Returns what it takes to give a service with these labels a mount. */
  static List<Action> toMount(
      ClusterMount mount, @Nullable Map<String, String> service, References references) {
    String name = mount.group().orElse(mount.source());
    if (name.isEmpty() && mount.group().isPresent()) {
      // It takes any volume that has no group.
      return List.of(new Action(Verb.USE, Kind.VOLUME), new Action(Verb.USE, Kind.CLUSTER_VOLUME));
    }
    List<Action> actions = new ArrayList<>(List.of(toUseName(name)));
    List<VolumeSpec> present = references.volumes(mount);
    present.forEach(volume -> actions.add(on(Verb.USE, volume.labels())));
    if (present.isEmpty() || mount.group().isPresent()) {
      actions.add(on(Verb.USE, service));
    }
    return actions;
  }

  /** Returns what it takes to create a volume, whose secrets are given by their ids. */
  public static List<Action> toCreate(VolumeSpec volume, References references) {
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
    if (HostAccess.isGivenBy(volume)) {
      actions.add(on(Verb.PRIVILEGED, volume.labels()));
    }
    return actions;
  }

  /**
   * Returns what it takes to create a volume that these services would get, or in the group of
   * these volumes: the right to create one with their labels. So a team cannot slip its volume
   * under the service of another even if both may use the name.
   */
  public static List<Action> toCreateAmong(
      VolumeSpec volume, Stream<ServiceSpec> services, Stream<VolumeSpec> volumes) {
    String group = volume.clusterVolumeSpec().group();
    return Stream.concat(
            services
                .filter(
                    each ->
                        ClusterMount.of(each.taskTemplate()).stream()
                            .anyMatch(mount -> mount.selects(volume)))
                .map(each -> on(Verb.CREATE, each.labels())),
            volumes
                .filter(each -> group != null && group.equals(each.clusterVolumeSpec().group()))
                .map(each -> on(Verb.CREATE, each.labels())))
        .distinct()
        .toList();
  }

  private static Action toUseName(String name) {
    return new Action(Verb.USE, Kind.VOLUME, Map.of(VolumeNames.LABEL, name));
  }

  private static Action on(Verb verb, @Nullable Map<String, String> labels) {
    return new Action(verb, Kind.CLUSTER_VOLUME, Immutable.sortedOrEmpty(labels));
  }
}
