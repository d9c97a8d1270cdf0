package io.skep.diagnosis.network;

import java.util.List;
import java.util.stream.Stream;

/**
 * All that a check of the swarm's networks has found.
 *
 * @param nodes how many nodes it concerns
 * @param faults what does not work
 * @param unchecked what may not work, as it could not be checked
 * @param oldLayout the networks that work, but still have an address on a host
 */
public record NetworkReport(
    int nodes,
    List<NetworkFault> faults,
    List<NetworkFault> unchecked,
    List<NetworkFault> oldLayout) {
  /** Copies the lists. */
  public NetworkReport {
    faults = List.copyOf(faults);
    unchecked = List.copyOf(unchecked);
    oldLayout = List.copyOf(oldLayout);
  }

  /** Returns it with further faults. */
  NetworkReport with(List<NetworkFault> more) {
    return new NetworkReport(
        nodes, Stream.concat(faults.stream(), more.stream()).toList(), unchecked, oldLayout);
  }
}
