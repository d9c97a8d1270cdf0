package io.skep.daemon.swarm;

import io.skep.api.gate.InterfaceNames;
import io.skep.node.AddressSource;
import io.skep.node.AddressUse;
import io.skep.node.AdvertiseAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Derives from an init or join request whether each node address is fixed or an interface's. */
final class AddressSources {
  private AddressSources() {}

  /**
   * Returns the source of each address. {@code advertised} is the IP address in the request, if
   * any; {@code defaultAdvertise} is the Skep daemon's {@code --swarm-default-advertise-addr}.
   */
  static Map<AddressUse, AddressSource> of(
      InterfaceNames names, @Nullable String advertised, @Nullable String defaultAdvertise)
      throws AdvertiseAddress.InvalidAddressException {
    return Map.of(
        AddressUse.ADVERTISED,
        advertised == null
            ? AdvertiseAddress.sourceOf(defaultAdvertise)
            : AddressSource.ofInterfaceOrFixed(names.advertise()),
        AddressUse.LISTEN,
        AddressSource.ofInterfaceOrFixed(names.listen()),
        AddressUse.DATA_PATH,
        AddressSource.ofInterfaceOrFixed(names.dataPath()));
  }
}
