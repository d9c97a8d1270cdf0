package io.skep.membership.hosts;

import io.skep.model.display.PlainText;
import io.skep.model.spec.Ipv4Block;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The facts about a host (system, addresses, state of Skep) that a script has gathered over SSH as
 * {@code userAndHost} (USER@HOST). The values are its output lines, grouped by their first word.
 */
public record HostFacts(String userAndHost, Map<String, List<String>> values) {
  /** The host's local address of the SSH connection. */
  public static final String SSH_ADDRESS = "ssh-address";

  /** By how many seconds the host's clock is ahead of the client's. */
  public static final String CLOCK_OFFSET = "clock-offset";

  /** A private address at which another host has reached this host's SSH server. */
  public static final String REACHED_AT = "reached-at";

  /** The host's node ID, if its Skep daemon responds and is in a swarm. */
  public static final String NODE_ID = "node";

  /** The {@code LocalNodeState} of the host's Skep daemon; empty if it does not respond. */
  public static final String NODE_STATE = "node-state";

  /** The devices of container engines and hypervisors, whose addresses no other host reaches. */
  private static final Pattern LOCAL_DEVICE =
      Pattern.compile("(docker|br-|ov\\d|skep|virbr|lxc|lxd|cni|podman|veth).*");

  public HostFacts {
    values = Map.copyOf(values);
  }

  public static HostFacts parse(String userAndHost, String lines) {
    return new HostFacts(
        userAndHost,
        lines
            .lines()
            .map(line -> line.split(" ", 2))
            .filter(parts -> parts.length == 2 && !parts[1].isBlank())
            .collect(
                Collectors.groupingBy(
                    parts -> parts[0],
                    Collectors.mapping(
                        parts -> PlainText.line(parts[1].strip()), // escapes control characters
                        Collectors.toUnmodifiableList()))));
  }

  public HostFacts withValue(String name, String value) {
    Map<String, List<String>> more = new HashMap<>(values);
    more.put(name, Stream.concat(all(name).stream(), Stream.of(value)).toList());
    return new HostFacts(userAndHost, more);
  }

  public List<String> all(String name) {
    return values.getOrDefault(name, List.of());
  }

  /** Returns the first value with this name; empty if the script has found none. */
  public String get(String name) {
    return all(name).stream().findFirst().orElse("");
  }

  public boolean hasFact(String name) {
    return !get(name).isEmpty();
  }

  /** Returns a number; 0 if the script has found none. */
  public long number(String name) {
    return get(name).matches("-?\\d{1,18}") ? Long.parseLong(get(name)) : 0;
  }

  public String hostname() {
    return get("hostname");
  }

  /** Returns the addresses that other hosts may reach. */
  public List<IpAddress> addresses() {
    return all("address").stream()
        .flatMap(text -> IpAddress.parse(text).stream())
        .filter(address -> all("route").stream().noneMatch(route -> isLocal(route, address)))
        .toList();
  }

  /**
   * Whether a route puts the address on a {@link #LOCAL_DEVICE}. A route has a device, a network
   * and a mask, in hex and host byte order as in /proc/net/route.
   */
  private static boolean isLocal(String route, IpAddress address) {
    String[] parts = route.split(" ", -1);
    if (!route.matches("\\S+ \\p{XDigit}{8} \\p{XDigit}{8}")
        || !LOCAL_DEVICE.matcher(parts[0]).matches()) {
      return false;
    }
    long network =
        Integer.toUnsignedLong(Integer.reverseBytes(Integer.parseUnsignedInt(parts[1], 16)));
    int length = Integer.bitCount(Integer.parseUnsignedInt(parts[2], 16));
    return length > 0 && address.isIn(Ipv4Block.text(network) + "/" + length);
  }
}
