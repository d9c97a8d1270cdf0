package io.skep.migration;

import java.util.List;
import java.util.Map;

/**
 * What the nodes of the new swarm have answered about volumes and paths.
 *
 * @param hosts for each one that was asked for, the hosts that have it
 * @param silent the hosts that have not answered
 */
public record FoundData(Map<String, List<String>> hosts, List<String> silent) {
  /** Before anybody was asked. */
  public static final FoundData NOTHING = new FoundData(Map.of(), List.of());
}
