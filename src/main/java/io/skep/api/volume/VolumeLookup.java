package io.skep.api.volume;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.http.ApiRequest;
import io.skep.api.resource.FilterSet;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.volume.Volume;
import io.skep.model.EntityKind;
import io.skep.model.VolumeId;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.Volumes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds cluster volumes by name, by ID, or by the filters of a list request. */
public final class VolumeLookup {
  private VolumeLookup() {}

  /** Finds by ID, name (ignoring case) or ID prefix. Throws 404 if none matches, 400 if several. */
  public static VolumeId find(SwarmView view, String nameOrId) {
    Map<VolumeId, Versioned<Volume>> listed = new HashMap<>(view.shared().volumes().all());
    listed.values().removeIf(entry -> !entry.value().occupiesName()); // as after a forced removal
    return ObjectLookup.find(
            EntityKind.VOLUME,
            nameOrId,
            listed,
            VolumeId::value,
            (_, volume) -> volume.name().equalsIgnoreCase(nameOrId))
        .id();
  }

  /** Like {@link #find}, but also finds one that was removed by force and is still attached. */
  public static ObjectLookup.Found<VolumeId, Volume> findIncludingRemoved(
      SwarmView view, String nameOrId) {
    return ObjectLookup.find(
        EntityKind.VOLUME,
        exists(view, nameOrId) ? find(view, nameOrId).value() : nameOrId,
        view.shared().volumes().all(),
        VolumeId::value,
        (_, volume) -> volume.name().equalsIgnoreCase(nameOrId));
  }

  static boolean isVisible(Volume volume, ApiRequest request) {
    return request
        .readRights()
        .allows(new Action(Verb.READ, Kind.CLUSTER_VOLUME, volume.spec().labels()));
  }

  /** Whether {@link #find} would match at least one volume. */
  static boolean exists(SwarmView view, String nameOrId) {
    return view.shared().volumes().names().entrySet().stream()
        .anyMatch(
            it ->
                it.getKey().equalsIgnoreCase(nameOrId)
                    || it.getValue().value().startsWith(nameOrId));
  }

  /**
   * Returns the volumes that match the list filters, sorted by name. Swarm ignores filters here, so
   * a script that removes the listed volumes would destroy all of them. To protect them from such
   * scripts, cluster volumes also never count as dangling.
   */
  static List<VolumeId> filter(SwarmView view, FilterSet filters) {
    Volumes volumes = view.shared().volumes();
    if (filters.of("dangling").stream().anyMatch(Set.of("true", "1")::contains)) {
      return List.of();
    }
    return new TreeMap<>(volumes.names())
        .values().stream()
            .filter(id -> matches(volumes.get(id).orElseThrow().spec(), filters))
            .toList();
  }

  private static boolean matches(VolumeSpec spec, FilterSet filters) {
    return filters.matchesLabels("label", spec.labels())
        && isEmptyOrAnyMatch(
            filters.of("driver"), driver -> CsiInfo.sameDriver(driver, spec.driver()))
        && isEmptyOrAnyMatch(filters.of("name"), pattern -> matchesName(spec.name(), pattern));
  }

  /** Matches a name filter. Of the engine's regular expressions, only ^ and $ are supported. */
  private static boolean matchesName(String name, String pattern) {
    return ("^" + name + "$").contains(pattern);
  }

  private static boolean isEmptyOrAnyMatch(List<String> values, Predicate<String> test) {
    return values.isEmpty() || values.stream().anyMatch(test);
  }
}
