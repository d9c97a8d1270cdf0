package io.skep.model.address;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.skep.model.spec.PortConfig;
import java.util.List;

/**
 * The addresses of a service.
 *
 * @param virtualIps at most one in each network
 * @param ports the published ports, including those that the swarm assigned
 */
public record ServiceAddresses(List<AllocatedAddress> virtualIps, List<PortConfig> ports) {
  /** No addresses. */
  public static final ServiceAddresses NONE = new ServiceAddresses(List.of(), List.of());

  /** Copies the lists. */
  public ServiceAddresses {
    virtualIps = List.copyOf(virtualIps);
    ports = List.copyOf(ports);
  }

  /** Whether the service has neither a virtual IP nor a published port. */
  @JsonIgnore
  public boolean isEmpty() {
    return virtualIps.isEmpty() && ports.isEmpty();
  }
}
