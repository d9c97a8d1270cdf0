package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The spec of a network.
 *
 * @param configFrom the name of a config-only network on each node with the node's own settings,
 *     such as its subnet; null for none
 * @param predefined whether it represents a built-in network of each engine: host or bridge
 */
@DockerJson
public record NetworkSpec(
    @Nullable String name,
    @JsonInclude @Nullable Map<String, String> labels,
    @Nullable String driver,
    @Nullable Map<String, String> options,
    @OmitZero boolean internal,
    @OmitZero boolean attachable,
    @OmitZero boolean ingress,
    @JsonProperty("IPv6") @OmitZero boolean ipv6,
    @Nullable String ipamDriver,
    @Nullable Map<String, String> ipamOptions,
    @Nullable List<IpamPool> pools,
    @OmitZero boolean predefined,
    @Nullable String configFrom) {
  public NetworkSpec {
    labels = Immutable.sortedOrEmpty(labels);
    options = Immutable.sorted(options);
    ipamOptions = Immutable.sorted(ipamOptions);
    pools = Immutable.list(pools);
  }

  /** Whether this is an overlay. With any other driver, each node has a separate network. */
  public boolean usesOverlayDriver() {
    return "overlay".equals(driver);
  }

  /** The swarm label that encrypts new overlay networks unless their options say otherwise. */
  public static final String ENCRYPTED_LABEL = "io.skep.network.encrypted";

  /** The driver option that {@link #ENCRYPTED_LABEL} adds to a network to encrypt it. */
  public static final Map.Entry<String, String> ENCRYPTED_BY_DEFAULT =
      Map.entry("encrypted", "default");

  /** Adds {@link #ENCRYPTED_BY_DEFAULT} to an overlay, unless it already has that option. */
  public NetworkSpec encryptedByDefault() {
    Map<String, String> all = new TreeMap<>(Immutable.sortedOrEmpty(options));
    all.putIfAbsent(ENCRYPTED_BY_DEFAULT.getKey(), ENCRYPTED_BY_DEFAULT.getValue());
    return usesOverlayDriver()
        ? new NetworkSpec(
            name,
            labels,
            driver,
            all,
            internal,
            attachable,
            ingress,
            ipv6,
            ipamDriver,
            ipamOptions,
            pools,
            predefined,
            configFrom)
        : this;
  }

  /** The driver option with the VXLAN network identifiers, separated by commas. */
  public static final String VXLANS_OPTION = "com.docker.network.driver.overlay.vxlanid_list";

  /** Returns the VXLAN IDs in the options, without 0 (which means any) and invalid entries. */
  public List<Long> requestedVxlans() {
    String value = options == null ? "" : options.getOrDefault(VXLANS_OPTION, "");
    return Stream.of(value.split(",", -1))
        .map(String::strip)
        .filter(text -> text.matches("[0-9]{1,8}"))
        .map(Long::valueOf)
        .filter(number -> number != 0)
        .toList();
  }

  /** An address pool: a CIDR subnet, the part to allocate from, and reserved addresses by name. */
  @DockerJson
  public record IpamPool(
      @Nullable String subnet,
      @JsonProperty("IPRange") @Nullable String range,
      @Nullable String gateway,
      @Nullable Map<String, String> auxiliaryAddresses) {
    public IpamPool {
      auxiliaryAddresses = Immutable.sorted(auxiliaryAddresses);
    }

    /** Returns the pool for the API, with its addresses normalized by {@link StrictAddresses}. */
    public IpamPool normalized() {
      Map<String, String> others = null;
      if (auxiliaryAddresses != null) {
        others = new TreeMap<>(auxiliaryAddresses);
        others.replaceAll((_, address) -> StrictAddresses.normalizeAddress(address));
      }
      return new IpamPool(
          subnet == null ? null : StrictAddresses.normalizeCidr(subnet),
          range == null ? null : StrictAddresses.normalizeCidr(range),
          gateway == null ? null : StrictAddresses.normalizeAddress(gateway),
          others);
    }

    public boolean hasIpv4Subnet() {
      return Ipv4Block.parse(subnet).isPresent();
    }

    /** Returns the pool with a gateway: by default the first address of its range or subnet. */
    public IpamPool withGateway() {
      String given = gateway;
      if ((given != null && !given.isEmpty()) || subnet == null) {
        return this;
      }
      String from = range == null || range.isEmpty() ? subnet : range;
      byte[] first = IpBlock.firstAddress(from);
      boolean isNetworkAddress = Arrays.equals(first, IpBlock.firstAddress(subnet));
      String defaultGateway = IpBlock.text(isNetworkAddress ? IpBlock.plus(first, 1) : first);
      return new IpamPool(subnet, range, defaultGateway, auxiliaryAddresses);
    }
  }

  /** Returns the networks of a new swarm. */
  public static List<NetworkSpec> initial() {
    return List.of(defaultIngress(), predefined("host"), predefined("bridge"));
  }

  /** Returns a built-in network of each engine, whose name is also its driver. */
  private static NetworkSpec predefined(String name) {
    return new NetworkSpec(
        name,
        Map.of("com.docker.swarm.predefined", "true"),
        name,
        null,
        false,
        false,
        false,
        false,
        null,
        null,
        null,
        true,
        null);
  }

  private static NetworkSpec defaultIngress() {
    return new NetworkSpec(
        "ingress", Map.of(), "overlay", null, false, false, true, false, "default", null, null,
        false, null);
  }
}
