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

  /**
   * Finds a volume by its ID, its name (ignoring case), or a prefix of its ID.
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

  /** Whether the client of the request may see the volume in a list. */
  static boolean isShown(Volume volume, ApiRequest request) {
    return request
        .shown()
        .allow(new Action(Verb.READ, Kind.CLUSTER_VOLUME, volume.spec().labels()));
  }

  /** Whether {@link #find} would match at least one volume. */
  static boolean knows(SwarmView view, String asked) {
    return view.shared().volumes().names().entrySet().stream()
        .anyMatch(
            it -> it.getKey().equalsIgnoreCase(asked) || it.getValue().value().startsWith(asked));
  }

  /**
   * Returns the volumes that match the list filters, sorted by name. Swarm ignores filters here, so
   * a script that removes the listed volumes would destroy all of them. To protect them from such
   * scripts, cluster volumes also never count as dangling.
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

  /** Matches a name filter. Of the engine's regular expressions, only ^ and $ are supported. */
  private static boolean hasPart(String name, String part) {
    return ("^" + name + "$").contains(part);
  }

  private static boolean any(List<String> wanted, Predicate<String> test) {
    return wanted.isEmpty() || wanted.stream().anyMatch(test);
  }
}
