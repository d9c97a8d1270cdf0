package io.skep.migration;

import java.util.List;
import java.util.Map;

/** The hosts that have each volume or path of an import; {@code silent} ones did not respond. */
public record FoundData(Map<String, List<String>> hosts, List<String> silent) {
  public static final FoundData EMPTY = new FoundData(Map.of(), List.of());
}
