package io.skep.migration;

import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The objects of a swarm, Docker's or Skep's, each by its name.
 *
 * @param networks with the subnets that they have, also those that the swarm has chosen
 * @param networkNames by id, also of the predefined networks that services use
 */
public record Inventory(
    SortedMap<String, Service> services,
    SortedMap<String, NetworkSpec> networks,
    SortedMap<String, PayloadSpec> secrets,
    SortedMap<String, Config> configs,
    List<Node> nodes,
    Map<String, String> networkNames,
    SortedMap<String, Volume> volumes) {
  /**
   * A cluster volume.
   *
   * @param spec with the names of its secrets
   * @param storage the driver's id for it; empty until the driver has created it
   * @param attachedTo the nodes on which the swarm takes it to be
   */
  public record Volume(VolumeSpec spec, String storage, List<String> attachedTo) {}

  /** A service, and its ports with the numbers that the swarm has chosen. */
  public record Service(ServiceSpec spec, List<PortConfig> ports) {}

  /** A config, and its content in Base64. */
  public record Config(PayloadSpec spec, String data) {}

  /** A node. */
  public record Node(String id, String hostname, boolean down, Map<String, String> labels) {}
}
