package io.skep.daemon.swarm;

import io.skep.api.gate.InterfaceNames;
import io.skep.node.AddressSource;
import io.skep.node.AddressUse;
import io.skep.node.AdvertiseAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells from a request to create or join a swarm where the node's addresses come from. */
final class AddressSources {
  private AddressSources() {}

  /**
   * The source of each address.
   *
   * @param advertised the IP address that the request gives; null if it gives none
   * @param byDefault the daemon's option for that case
   */
  static Map<AddressUse, AddressSource> of(
      InterfaceNames names, @Nullable String advertised, @Nullable String byDefault)
      throws AdvertiseAddress.Unusable {
    return Map.of(
        AddressUse.ADVERTISED,
        advertised == null
            ? AdvertiseAddress.source(byDefault)
            : AddressSource.given(names.advertise()),
        AddressUse.LISTEN,
        AddressSource.given(names.listen()),
        AddressUse.DATA_PATH,
        AddressSource.given(names.dataPath()));
  }
}
