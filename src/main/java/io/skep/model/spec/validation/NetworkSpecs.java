package io.skep.model.spec.validation;

import static io.skep.model.spec.StrictAddresses.isAddress;
import static io.skep.model.spec.StrictAddresses.isCidr;

import io.skep.model.Rejection.Code;
import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates network specs like Swarm. A {@link SpecFault} whose first argument is false is one that
 * Docker Engine reports itself, before it calls a manager.
 */
public final class NetworkSpecs {
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9](?:[-_]*[A-Za-z0-9]+)*");
  private static final int MAX_NAME_LENGTH = 63;
  private static final String CONFIG_FROM_CONFLICT =
      "user specified configurations are not supported if the network depends on a configuration"
          + " network";
  private static final Set<String> BUILT_IN_DRIVERS =
      Set.of("overlay", "bridge", "host", "null", "macvlan", "ipvlan");
  private static final Set<String> PREDEFINED_NAMES = Set.of("bridge", "host", "none", "default");

  private NetworkSpecs() {}

  public static boolean isBuiltIn(String driver) {
    return BUILT_IN_DRIVERS.contains(driver);
  }

  public static Optional<SpecFault> validate(NetworkSpec spec) {
    String name = spec.name() == null ? "" : spec.name();
    String driver = spec.driver() == null ? "" : spec.driver();
    return SpecFaults.first(
        () ->
            PREDEFINED_NAMES.contains(name)
                ? Optional.of(
                    SpecFault.ofDockerEngine(
                        Code.PERMISSION_DENIED,
                        "operation is not permitted on predefined " + name + " network "))
                : Optional.empty(),
        () ->
            spec.configFrom() != null && hasOwnConfiguration(spec)
                ? Optional.of(
                    SpecFault.ofDockerEngine(Code.PERMISSION_DENIED, CONFIG_FROM_CONFLICT))
                : Optional.empty(),
        () -> pools(spec).flatMap(NetworkSpecs::checkSubnet).findFirst(),
        () ->
            BUILT_IN_DRIVERS.contains(driver)
                ? Optional.empty()
                : Optional.of(
                    SpecFault.ofDockerEngine(
                        Code.NOT_FOUND, "plugin \"" + driver + "\" not found")),
        () -> SpecFaults.invalidIf(name.isEmpty(), "name must be provided"),
        () ->
            SpecFaults.invalidIf(
                name.length() > MAX_NAME_LENGTH, "name must be 63 characters or fewer"),
        () ->
            SpecFaults.invalidIf(
                !NAME.matcher(name).matches(), "name must be valid as a DNS name component"),
        () ->
            SpecFaults.invalidIf(
                spec.ingress() && spec.attachable(), "ingress network cannot be attachable"),
        () ->
            SpecFaults.invalidIf(
                !SpecFaults.isEmpty(spec.ipamDriver()) && !"default".equals(spec.ipamDriver()),
                "error during lookup of plugin " + spec.ipamDriver()),
        () -> pools(spec).flatMap(NetworkSpecs::checkRangeAndGateway).findFirst(),
        () -> spec.usesOverlayDriver() ? checkMtu(spec) : Optional.empty(),
        () -> pools(spec).flatMap(NetworkSpecs::checkAuxiliaryAddresses).findFirst(),
        () ->
            spec.usesOverlayDriver()
                ? pools(spec).flatMap(NetworkSpecs::checkUnicast).findFirst()
                : Optional.empty());
  }

  private static Optional<SpecFault> checkMtu(NetworkSpec spec) {
    Map<String, String> options = Objects.requireNonNullElse(spec.options(), Map.of());
    String requestedMtu = options.getOrDefault(NetworkMtu.OPTION, "0");
    return SpecFaults.invalidIf(
        !requestedMtu.equals("0") && NetworkMtu.of(options).isEmpty(),
        "%s: %s (expected: the MTU between the hosts, from %d to %d)"
            .formatted(NetworkMtu.OPTION, requestedMtu, NetworkMtu.MIN_MTU, NetworkMtu.MAX_MTU));
  }

  private static boolean hasOwnConfiguration(NetworkSpec spec) {
    return spec.ipv6()
        || !isEmpty(spec.labels())
        || !isEmpty(spec.options())
        || !isEmpty(spec.ipamOptions())
        || pools(spec).findFirst().isPresent();
  }

  private static boolean isEmpty(@Nullable Map<String, String> options) {
    return options == null || options.isEmpty();
  }

  private static Stream<NetworkSpec.IpamPool> pools(NetworkSpec spec) {
    return spec.pools() == null ? Stream.empty() : spec.pools().stream();
  }

  private static Stream<SpecFault> checkSubnet(NetworkSpec.IpamPool pool) {
    String subnet = pool.subnet() == null ? "" : pool.subnet();
    return isCidr(subnet)
        ? Stream.empty()
        : Stream.of(
            SpecFault.ofDockerEngine(
                Code.UNKNOWN, "Invalid subnet " + subnet + " : invalid CIDR address: " + subnet));
  }

  private static Stream<SpecFault> checkRangeAndGateway(NetworkSpec.IpamPool pool) {
    String subnet = SpecFaults.orEmpty(pool.subnet());
    String range = SpecFaults.orEmpty(pool.range());
    String gateway = SpecFaults.orEmpty(pool.gateway());
    String notInSubnet = "ipam configuration: subnet " + subnet + " does not contain ";
    return Stream.of(
            SpecFaults.invalidIf(
                !range.isEmpty() && !isCidr(range), "ipam configuration: invalid range " + range),
            SpecFaults.invalidIf(
                isCidr(range) && !contains(subnet, range.substring(0, range.indexOf('/'))),
                notInSubnet + "range " + range),
            SpecFaults.invalidIf(
                !gateway.isEmpty() && !isAddress(gateway),
                "ipam configuration: invalid gateway " + gateway),
            SpecFaults.invalidIf(
                !gateway.isEmpty() && isAddress(gateway) && !contains(subnet, gateway),
                notInSubnet + "gateway " + gateway))
        .flatMap(Optional::stream);
  }

  private static Stream<SpecFault> checkAuxiliaryAddresses(NetworkSpec.IpamPool pool) {
    Map<String, String> byName = pool.auxiliaryAddresses();
    return (byName == null ? Map.<String, String>of() : byName)
        .values().stream()
            .filter(address -> !address.isEmpty() && !isAddress(address))
            .map(
                address ->
                    SpecFault.invalid(
                        "ipam configuration: invalid auxiliary address %s (expected: an IP address)"
                            .formatted(SpecFaults.quoted(address))));
  }

  /** Rejects loopback and multicast subnets, whose packets would not reach other containers. */
  private static Stream<SpecFault> checkUnicast(NetworkSpec.IpamPool pool) {
    String subnet = SpecFaults.orEmpty(pool.subnet());
    InetAddress first = InetAddress.ofLiteral(subnet.substring(0, subnet.indexOf('/')));
    return SpecFaults.invalidIf(
        first.isLoopbackAddress() || first.isMulticastAddress(),
        "ipam configuration: subnet "
            + subnet
            + " has loopback or multicast addresses; expected unicast ones, as in 10.1.0.0/24")
        .stream();
  }

  /** Whether a valid CIDR block contains a valid address, for IPv4 or IPv6. */
  private static boolean contains(String cidr, String address) {
    int slash = cidr.indexOf('/');
    byte[] first = InetAddress.ofLiteral(cidr.substring(0, slash)).getAddress();
    byte[] other = InetAddress.ofLiteral(address).getAddress();
    int hostBits = first.length * 8 - Integer.parseInt(cidr.substring(slash + 1));
    return first.length == other.length
        && new BigInteger(1, first)
            .shiftRight(hostBits)
            .equals(new BigInteger(1, other).shiftRight(hostBits));
  }
}
