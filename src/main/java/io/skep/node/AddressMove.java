package io.skep.node;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The new addresses of a node, as an operator gives them with {@code skep move}.
 *
 * @param advertised null to keep the advertised address
 * @param dataPath null to keep the data path address, or to change it along with the advertised
 *     address if both are equal
 */
public record AddressMove(@Nullable NewAddress advertised, @Nullable NewAddress dataPath) {
  /** An IP address, and whether it was given literally or as the name of an interface. */
  public record NewAddress(String address, AddressSource source) {}

  /** Resolves IP addresses or names of interfaces; throws if one is neither. */
  public static AddressMove of(@Nullable String advertised, @Nullable String dataPath)
      throws AdvertiseAddress.InvalidAddressException {
    return new AddressMove(resolve("advertise", advertised), resolve("data path", dataPath));
  }

  private static @Nullable NewAddress resolve(String purpose, @Nullable String text)
      throws AdvertiseAddress.InvalidAddressException {
    if (text == null) {
      return null;
    }
    try {
      var wildcard = new AdvertiseAddress.HostPort("0.0.0.0", AdvertiseAddress.DEFAULT_PORT);
      String address = AdvertiseAddress.choose(text, null, wildcard).host();
      return new NewAddress(address, AdvertiseAddress.sourceOf(text));
    } catch (AdvertiseAddress.InvalidAddressException e) {
      throw new AdvertiseAddress.InvalidAddressException(
          "%s address: %s (expected: a non-zero IP address, or a network interface that has one)"
              .formatted(purpose, text));
    }
  }

  public SwarmState applyTo(SwarmState state) {
    SwarmState next = advertised == null ? state : state.withAdvertiseAddress(advertised.address());
    return dataPath == null ? next : AddressUse.DATA_PATH.withAddress(next, dataPath.address());
  }

  /** For each address that this move has set, returns whether it was an IP or an interface name. */
  public Map<AddressUse, AddressSource> sources(SwarmState after) {
    Map<AddressUse, AddressSource> sources = new EnumMap<>(AddressUse.class);
    for (AddressUse use : AddressUse.values()) {
      NewAddress newAddress =
          use == AddressUse.DATA_PATH && dataPath != null ? dataPath : advertised;
      if (newAddress != null
          && use.addressIn(after).filter(newAddress.address()::equals).isPresent()) {
        sources.put(use, newAddress.source());
      }
    }
    return sources;
  }
}
