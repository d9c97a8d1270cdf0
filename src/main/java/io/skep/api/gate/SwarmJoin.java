package io.skep.api.gate;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated request to join a swarm.
 *
 * @param listenHost an IP address, 0.0.0.0 for all
 * @param advertiseHost the IP address at which other nodes reach this one; null to choose one
 * @param advertisePort the port at that address, by default the listen port
 * @param managers addresses of managers, {@code host:port} each; at least one
 * @param token as given; its format is not checked yet
 * @param availability active, pause or drain
 * @param dataPathHost the IP address for container traffic; null for the advertised one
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
