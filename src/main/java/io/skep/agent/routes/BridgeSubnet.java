package io.skep.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.Prefix;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.HostRoute;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Chooses the subnet for a bridge network from Docker Engine's address pools. Left to itself, the
 * engine avoids only directly attached subnets, so it may shadow one that is reached through a
 * gateway or a VPN. Some engines also pick a different subnet each time.
 */
public final class BridgeSubnet {
  /** The engine's pools when {@code default-address-pools} is not set. */
  private static final List<Pool> DEFAULT_POOLS =
      List.of(
          new Pool("172.17.0.0/16", 16),
          new Pool("172.18.0.0/15", 16),
          new Pool("172.20.0.0/14", 16),
          new Pool("172.24.0.0/13", 16),
          new Pool("192.168.0.0/16", 20));

  private static final int MAX_CANDIDATES = 1024;
  private static final int MAX_PREFIX_LENGTH = 30;

  private record Pool(String base, int prefixLength) {
    Stream<Prefix> subnets() {
      return Prefix.parse(base).stream()
          .filter(
              all -> all.ipv4() && all.bits() <= prefixLength && prefixLength <= MAX_PREFIX_LENGTH)
          .flatMap(
              all ->
                  LongStream.range(0, Math.min(1L << (prefixLength - all.bits()), MAX_CANDIDATES))
                      .mapToObj(
                          n ->
                              Ipv4Block.text(firstAddress(all) + (n << (32 - prefixLength)))
                                  + "/"
                                  + prefixLength)
                      .flatMap(text -> Prefix.parse(text).stream()));
    }
  }

  /** A bridge's subnet, the host's address in it, and whether it shadows part of a route. */
  public record Choice(String subnet, String gateway, boolean shadowsRoute) {}

  private BridgeSubnet() {}

  /**
   * Returns the first unused subnet. If every candidate overlaps a route, prefers those that
   * overlap only the widest route. Empty if all are directly attached or used by the engine.
   *
   * @param pools {@code DefaultAddressPools} from the engine's {@code GET /info}
   * @param used the subnets of the engine's networks, and the host's routes and peers
   * @param previousSubnet the bridge's previous subnet, which wins a tie; or empty
   */
  public static Optional<Choice> choose(
      JsonNode pools, List<HostRoute> used, String previousSubnet) {
    List<Pool> configured =
        pools
            .valueStream()
            .map(each -> new Pool(each.path("Base").asText(), each.path("Size").asInt()))
            .toList();
    List<Prefix> onLink = new ArrayList<>();
    List<Prefix> routed = new ArrayList<>();
    for (HostRoute route : used) {
      Prefix.parse(route.subnet()).ifPresent((route.onLink() ? onLink : routed)::add);
    }
    Optional<Prefix> preferred = Prefix.parse(previousSubnet);
    record Ranked(Prefix subnet, int overlapBits) {}
    return (configured.isEmpty() ? DEFAULT_POOLS : configured)
        .stream()
            .flatMap(Pool::subnets)
            .limit(MAX_CANDIDATES)
            .filter(subnet -> onLink.stream().noneMatch(subnet::overlaps))
            .map(subnet -> new Ranked(subnet, maxOverlapBits(subnet, routed)))
            .min(
                Comparator.comparingInt(Ranked::overlapBits)
                    .thenComparing(each -> !preferred.equals(Optional.of(each.subnet()))))
            .map(best -> choice(best.subnet(), best.overlapBits() > 0));
  }

  /** The longest prefix length among the routes that the subnet overlaps; 0 if none. */
  private static int maxOverlapBits(Prefix subnet, List<Prefix> routed) {
    return routed.stream().filter(subnet::overlaps).mapToInt(Prefix::bits).max().orElse(0);
  }

  private static Choice choice(Prefix subnet, boolean shadowsRoute) {
    long first = firstAddress(subnet);
    return new Choice(
        Ipv4Block.text(first) + "/" + subnet.bits(), Ipv4Block.text(first + 1), shadowsRoute);
  }

  private static long firstAddress(Prefix subnet) {
    return subnet.value().longValue() << (32 - subnet.bits()); // value() is the leading bits
  }
}
