package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.Links.Link;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the packets of overlay networks past the host's firewall. The engine makes every bridge
 * show the frames that arrive at its ports to that firewall, which slows them. Frames that are sent
 * through the bridge's own device are not shown, so a rule on each port puts them there. A port
 * without a rule, as that of a container that has just started, works all the same. Not
 * thread-safe.
 */
final class Shortcuts {
  private static final Logger LOG = LoggerFactory.getLogger(Shortcuts.class);

  private static final String REMOVAL =
      """
      table netdev skep_overlays
      delete table netdev skep_overlays
      table bridge skep_overlays
      delete table bridge skep_overlays
      """;

  private static final String LIST =
      "nft list table netdev skep_overlays; nft list table bridge skep_overlays";

  /** Marks a frame from another node. Two nodes with old entries would pass it to and fro. */
  private static final String ARRIVED = "0x536b0001";

  /** Replies to what {@link VirtualIps#ofGateways} has translated return through the gateway. */
  private static final String NETWORK =
      """
      chain to_BRIDGE {
      meta pkttype { broadcast, multicast } accept
      meta protocol { ip, ip6 } fwd to "BRIDGE" comment "device INDEX"
      }
      chain early_BRIDGE {
      STEERING}
      chain from_BRIDGE {
      meta l4proto { tcp, udp, sctp } th dport EARLY jump early_BRIDGE
      icmp type echo-reply icmp id EARLY jump early_BRIDGE
      icmpv6 type echo-reply icmpv6 id EARLY jump early_BRIDGE
      goto to_BRIDGE
      }
      """;

  /** A port may vanish between the look at the bridges and the rules for them. */
  private static final int TRIES = 3;

  private final Shell shell = new Shell();

  /** The tables as they were written; null at first, as an earlier run may have left any. */
  private @Nullable String written;

  /** The same as {@code nft} listed them then. */
  private String listed = "";

  private boolean suspect;
  private boolean warned;

  /** Somebody else has changed rules of this host, perhaps these. */
  void suspect() {
    suspect = true;
  }

  /**
   * Makes the kernel hold the rules for the present ports.
   *
   * @param read whether to look for changes of others
   * @return whether somebody else had changed them
   */
  boolean align(Gateways gateways, boolean read) throws IOException, InterruptedException {
    String wanted = tables(gateways);
    boolean changed = false;
    if (read && suspect && wanted.equals(written) && !listed.isEmpty()) {
      changed = !shell.run(LIST).text().equals(listed);
      suspect = false;
    }
    for (int tried = 1; changed || !wanted.equals(written); tried++) {
      Shell.Output output =
          shell.run(
              "nft -f - <<'END' && { %s; }\n%s%sEND\n"
                  .formatted(wanted.isEmpty() ? ":" : LIST, REMOVAL, wanted));
      String next = output.errors().isEmpty() ? wanted : tables(gateways);
      if (next.equals(wanted) || tried == TRIES) {
        report(wanted.isEmpty() ? "" : output.errors());
        written = wanted;
        listed = output.text();
        suspect = false;
        break;
      }
      wanted = next;
    }
    return changed;
  }

  private void report(String errors) {
    if (!errors.isEmpty() && !warned) {
      LOG.warn(
          "overlay traffic passes the host's firewall, and virtual IPs do not work in a container's"
              + " first moment; the kernel needs the module nft_fwd_netdev and nftables for"
              + " bridges (nft says: {})",
          errors.lines().findFirst().orElse(""));
    }
    warned = !errors.isEmpty();
  }

  private static String tables(Gateways gateways) throws IOException {
    if (gateways.networks().isEmpty()) {
      return "";
    }
    Links host = Links.read(0);
    StringBuilder text = new StringBuilder("table netdev skep_overlays {\n");
    for (OverlayNetwork network : gateways.networks()) {
      host.named(OverlayNames.bridge(network.vxlan()))
          .ifPresent(bridge -> chains(network, bridge, host.ports(bridge), text));
    }
    return text.append(
            """
            }
            table bridge skep_overlays {
            chain once { type filter hook output priority 0;
            meta mark %s oifname "vx*" drop
            }
            }
            """
                .formatted(ARRIVED))
        .toString();
  }

  private static void chains(
      OverlayNetwork network, Link bridge, List<Link> ports, StringBuilder text) {
    StringBuilder steering = new StringBuilder();
    for (IpamPool pool : network.pools()) {
      // Only the first fragment has a port, and the gateway would wait for the others.
      steering.append(
          (pool.ofIpv4()
                  ? "ip daddr %s ip frag-off & 0x3fff == 0 ether daddr set %s\n"
                  : "ip6 daddr %s exthdr frag missing ether daddr set %s\n")
              .formatted(pool.subnet(), Gateways.mac(network)));
    }
    text.append(
        NETWORK
            .replace("STEERING", steering)
            .replace("EARLY", VirtualIps.EARLY_PORTS)
            .replace("INDEX", String.valueOf(bridge.index()))
            .replace("BRIDGE", bridge.name()));
    for (Link port : ports) {
      if (port.name().matches("[\\w.-]+")) {
        boolean outside = port.name().equals(OverlayNames.device(network.vxlan()));
        text.append(
            "chain port%d { type filter hook ingress device \"%s\" priority 0;\n%sgoto %s_%s\n}\n"
                .formatted(
                    port.index(),
                    port.name(),
                    outside ? "meta mark set " + ARRIVED + " " : "",
                    port.name().equals(Gateways.port(network)) ? "to" : "from",
                    bridge.name()));
      }
    }
  }
}
