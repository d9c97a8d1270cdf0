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
  public static final ServiceAddresses NONE = new ServiceAddresses(List.of(), List.of());

  public ServiceAddresses {
    virtualIps = List.copyOf(virtualIps);
    ports = List.copyOf(ports);
  }

  @JsonIgnore
  public boolean isEmpty() {
    return virtualIps.isEmpty() && ports.isEmpty();
  }
}
