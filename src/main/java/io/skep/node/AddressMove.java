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
public record AddressMove(@Nullable Given advertised, @Nullable Given dataPath) {
  /** An IP address, and whether it was given literally or as the name of an interface. */
  public record Given(String address, AddressSource source) {}

  /**
   * Resolves IP addresses or names of interfaces.
   *
   * @throws AdvertiseAddress.Unusable if one is neither
   */
  public static AddressMove of(@Nullable String advertised, @Nullable String dataPath)
      throws AdvertiseAddress.Unusable {
    return new AddressMove(given("advertise", advertised), given("data path", dataPath));
  }

  private static @Nullable Given given(String use, @Nullable String text)
      throws AdvertiseAddress.Unusable {
    if (text == null) {
      return null;
    }
    try {
      var any = new AdvertiseAddress.HostPort("0.0.0.0", AdvertiseAddress.DEFAULT_PORT);
      String address = AdvertiseAddress.advertise(text, null, any).host();
      return new Given(address, AdvertiseAddress.source(text));
    } catch (AdvertiseAddress.Unusable e) {
      throw new AdvertiseAddress.Unusable(
          "%s address: %s (expected: a non-zero IP address, or a network interface that has one)"
              .formatted(use, text));
    }
  }

  public SwarmState applyTo(SwarmState state) {
    SwarmState next = advertised == null ? state : state.at(advertised.address());
    return dataPath == null ? next : AddressUse.DATA_PATH.set(next, dataPath.address());
  }

  /** Returns the source of each address in the new state that this move has set. */
  public Map<AddressUse, AddressSource> sources(SwarmState after) {
    Map<AddressUse, AddressSource> sources = new EnumMap<>(AddressUse.class);
    for (AddressUse use : AddressUse.values()) {
      Given given = use == AddressUse.DATA_PATH && dataPath != null ? dataPath : advertised;
      if (given != null && use.in(after).filter(given.address()::equals).isPresent()) {
        sources.put(use, given.source());
      }
    }
    return sources;
  }
}
