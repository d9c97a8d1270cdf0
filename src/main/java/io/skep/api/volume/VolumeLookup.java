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

/** Finds the cluster volumes that a client names or selects. */
public final class VolumeLookup {
  private VolumeLookup() {}

  /**
   * Finds one by its id, its name in any case, or the start of its id.
   *
   * @throws ApiException 404 if there is none, 400 if several match
   */
  public static VolumeId find(SwarmView view, String asked) {
    Map<VolumeId, Versioned<Volume>> listed = new HashMap<>(view.shared().volumes().all());
    listed.values().removeIf(entry -> !entry.value().listed());
    return ObjectLookup.find(
            EntityKind.VOLUME,
            asked,
            listed,
            VolumeId::value,
            (_, volume) -> volume.name().equalsIgnoreCase(asked))
        .id();
  }

  /** Like {@link #find}, but also finds one that was removed by force and is still attached. */
  public static ObjectLookup.Found<VolumeId, Volume> evenIfRemoved(SwarmView view, String asked) {
    return ObjectLookup.find(
        EntityKind.VOLUME,
        knows(view, asked) ? find(view, asked).value() : asked,
        view.shared().volumes().all(),
        VolumeId::value,
        (_, volume) -> volume.name().equalsIgnoreCase(asked));
  }

  /** Whether a list may show the volume to its client. */
  static boolean isShown(Volume volume, ApiRequest request) {
    return request
        .shown()
        .allow(new Action(Verb.READ, Kind.CLUSTER_VOLUME, volume.spec().labels()));
  }

  /** Whether {@link #find} would find any. */
  static boolean knows(SwarmView view, String asked) {
    return view.shared().volumes().names().entrySet().stream()
        .anyMatch(
            it -> it.getKey().equalsIgnoreCase(asked) || it.getValue().value().startsWith(asked));
  }

  /**
   * Returns those that pass the filters of a list, by name. Swarm applies none, so a script that
   * removes what a filter has listed would destroy them all. For the same reason none is dangling.
   */
  static List<VolumeId> selected(SwarmView view, FilterSet filters) {
    Volumes volumes = view.shared().volumes();
    if (filters.of("dangling").stream().anyMatch(Set.of("true", "1")::contains)) {
      return List.of();
    }
    return new TreeMap<>(volumes.names())
        .values().stream()
            .filter(id -> passes(volumes.get(id).orElseThrow().spec(), filters))
            .toList();
  }

  private static boolean passes(VolumeSpec spec, FilterSet filters) {
    return filters.labels("label", spec.labels())
        && any(filters.of("driver"), driver -> CsiInfo.sameDriver(driver, spec.driver()))
        && any(filters.of("name"), part -> hasPart(spec.name(), part));
  }

  /** The engine takes a regular expression; of that, only the anchors count here. */
  private static boolean hasPart(String name, String part) {
    return ("^" + name + "$").contains(part);
  }

  private static boolean any(List<String> wanted, Predicate<String> test) {
    return wanted.isEmpty() || wanted.stream().anyMatch(test);
  }
}
