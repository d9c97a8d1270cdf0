package io.skep.agent.network.dns;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import io.skep.model.spec.Ipv4Block;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;

/** Resolves DNS names that neither the swarm nor Docker Engine knows, through upstream servers. */
public final class ExternalNames {
  private ExternalNames() {}

  /** Whether a container is attached only to internal networks. */
  static boolean isInternalOnly(NetworkedContainer container, NameTable names) {
    Set<String> others = new HashSet<>(container.all()); // its addresses in all networks
    others.removeAll(container.addresses().values());
    others.removeAll(container.addresses6().values());
    return others.isEmpty() && container.addresses().keySet().stream().allMatch(names::isInternal);
  }

  /**
   * Forwards a query to the host's name servers. A container with its own servers gets SERVFAIL, so
   * that the engine tries those next, from inside the container. In networks created by Skep 0.2.0
   * (resolver {@code NAME_SERVER}) the engine does not know those servers, so they are queried
   * here.
   */
  static byte[] answer(
      Message request, byte[] query, NetworkedContainer client, NameTable names, boolean overTcp) {
    boolean hasOwnServers = !client.nameservers().isEmpty();
    if (isInternalOnly(client, names)
        || (hasOwnServers && !client.resolver().equals(OverlayNames.NAME_SERVER))) {
      return DnsResponses.error(request, Rcode.SERVFAIL);
    }
    Upstream upstream = new Upstream();
    List<String> servers = hasOwnServers ? client.nameservers() : upstream.hostServers();
    if (servers.isEmpty()) {
      return DnsResponses.error(request, Rcode.NXDOMAIN);
    }
    byte[] answer = upstream.forward(servers, query, overTcp);
    return answer.length > 0 ? answer : DnsResponses.error(request, Rcode.SERVFAIL);
  }

  /**
   * Returns shell commands that keep DNS working in a container after its node has left the swarm.
   * The engine keeps forwarding to the node's name server, so that address is DNATed upstream.
   */
  public static String scriptAfterLeaving(NetworkedContainer container) {
    List<String> servers =
        container.nameservers().isEmpty()
            ? new Upstream().nonLoopbackServers()
            : container.nameservers();
    Optional<String> server =
        servers.stream().filter(each -> Ipv4Block.address(each).isPresent()).findFirst();
    if (Ipv4Block.address(container.resolver()).isEmpty() || server.isEmpty()) {
      return "";
    }
    return new TableRef(container.pid(), "").inNamespace("nft -f - 2>/dev/null <<'END'\n")
        + """
        table ip names {
        chain out { type nat hook output priority -101;
        ip daddr %s meta l4proto { tcp, udp } th dport 53 dnat to %s
        }
        }
        END
        """
            .formatted(container.resolver(), server.get());
  }
}
