package io.skep.model.spec.node;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import java.util.stream.Collectors;

/** A CSI topology: a location in a storage system, such as a zone, as key-value segments. */
@DockerJson
public record Topology(Map<String, String> segments) {
  public Topology {
    segments = Immutable.sortedOrEmpty(segments);
  }

  /** Whether the given location lies within this one, that is, has all of its segments. */
  public boolean contains(Topology location) {
    return location.segments.entrySet().containsAll(segments.entrySet());
  }

  /** Returns the segments as on the command line: {@code key=value,key=value}. */
  public String format() {
    return segments.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }
}
