package io.skep.diagnosis.network;

import java.util.List;
import java.util.stream.Stream;

/**
 * The result of a check of the swarm's networks.
 *
 * @param nodes how many nodes it covers
 * @param unchecked the parts that could not be checked, and so may not work
 * @param hostGateways networks that work, but whose gateway is on the host itself, as in Skep 0.2.0
 */
public record NetworkReport(
    int nodes,
    List<NetworkFault> faults,
    List<NetworkFault> unchecked,
    List<NetworkFault> hostGateways) {
  public NetworkReport {
    faults = List.copyOf(faults);
    unchecked = List.copyOf(unchecked);
    hostGateways = List.copyOf(hostGateways);
  }

  NetworkReport plusFaults(List<NetworkFault> more) {
    return new NetworkReport(
        nodes, Stream.concat(faults.stream(), more.stream()).toList(), unchecked, hostGateways);
  }
}
