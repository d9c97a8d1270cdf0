package io.skep.api.gate;

import io.skep.ca.SwarmIdentity;
import io.skep.model.Immutable;
import io.skep.model.spec.swarm.SwarmSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated request to create a swarm.
 *
 * @param listenHost an IP address, 0.0.0.0 for all
 * @param advertiseHost the IP address at which other nodes reach this one; null to choose one
 * @param advertisePort the port at that address, by default the listen port
 * @param dataPathHost the IP address for container traffic; null for the advertised one
 * @param spec with all defaults filled in
 * @param availability active, pause or drain
 * @param addressPools CIDRs from which subnets of networks are allocated; null for Docker's default
 * @param subnetSize prefix length of these subnets
 * @param interfaces the network interfaces that the request named instead of IP addresses
 * @param identity the ID, root CA and join tokens that a migration has prepared; null for new ones
 */
public record SwarmInit(
    String listenHost,
    int listenPort,
    @Nullable String advertiseHost,
    int advertisePort,
    @Nullable String dataPathHost,
    int dataPathPort,
    SwarmSpec spec,
    String availability,
    boolean autoLock,
    @Nullable List<String> addressPools,
    int subnetSize,
    InterfaceNames interfaces,
    @Nullable SwarmIdentity identity) {
  public SwarmInit {
    addressPools = Immutable.list(addressPools);
  }
}
