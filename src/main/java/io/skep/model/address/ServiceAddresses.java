package io.skep.model.address;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.skep.model.spec.PortConfig;
import java.util.List;

/**
 * A service's virtual IPs (at most one per network), and its published ports, including those that
 * the swarm assigned.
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
