package io.skep.model.spec.node;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import java.util.stream.Collectors;

/** A place in a storage system, such as a zone, in the driver's own terms. */
@DockerJson
public record Topology(Map<String, String> segments) {
  /** Copies the map, and takes an absent one as empty. */
  public Topology {
    segments = Immutable.sortedOrEmpty(segments);
  }

  /** Whether a node in that place is also in this one. */
  public boolean contains(Topology place) {
    return place.segments.entrySet().containsAll(segments.entrySet());
  }

  /** Returns it as on the command line. */
  public String words() {
    return segments.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }
}
