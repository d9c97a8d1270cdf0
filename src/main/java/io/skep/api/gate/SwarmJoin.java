package io.skep.api.gate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated request to join a swarm. The hosts are IP addresses.
 *
 * @param advertiseHost where other nodes reach this one; null to choose an address
 * @param managers addresses of managers, {@code host:port} each; at least one
 * @param token as given; its format is not checked yet
 * @param dataPathHost the address for container traffic; null for the advertised one
 */
public record SwarmJoin(
    String listenHost,
    int listenPort,
    @Nullable String advertiseHost,
    int advertisePort,
    List<String> managers,
    String token,
    String availability,
    @Nullable String dataPathHost,
    InterfaceNames interfaces) {
  public SwarmJoin {
    managers = List.copyOf(managers);
  }
}
