package io.skep.agent.network.probe;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.datapath.Ruleset;
import io.skep.agent.network.datapath.Shell;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which nodes' packets reach the UDP port of the WireGuard tunnel. An nftables rule after
 * all firewalls counts the probes and drops them, so WireGuard need not run, and never sees them.
 */
final class TunnelProbes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TunnelProbes.class);

  /** If the daemon is killed, this table stays until the next start. It affects only probes. */
  static final String TABLE_NAME = "skep_probe";

  private static final String TABLE = "inet " + TABLE_NAME;

  /** The first four bytes of a probe, "skep". No WireGuard message begins with them. */
  private static final int MAGIC = 0x736b6570;

  private static final int PROBES_PER_NODE = 5;
  private static final Duration SEND_INTERVAL = Duration.ofMillis(50);
  private static final Pattern NONZERO_COUNTER =
      Pattern.compile("counter packets [1-9].* comment \"([^\"]+)\"");

  private final Peer self;
  private final Collection<Peer> others;
  private final int port;

  TunnelProbes(Peer self, Collection<Peer> others, int vxlanPort) {
    this.self = self;
    this.others = others;
    this.port = OverlayNames.encryptedPort(vxlanPort);
  }

  void startCounting() throws InterruptedException {
    // "@th,OFFSET,BITS" reads the UDP packet: MAGIC is at bit 64, the sender's node number at 96.
    Ruleset.Builder rules = new Ruleset.Builder();
    rules.chain("senders");
    for (Peer peer : others) {
      rules.rule(
          "senders",
          "@th,96,32 %d counter drop comment \"%s\"".formatted(peer.number(), peer.id()));
    }
    String hook =
        """
        chain arriving { type filter hook input priority 1000;
          udp dport %d @th,64,32 %d jump senders
        }
        """
            .formatted(port, MAGIC);
    String table = rules.build(TABLE, "", hook).replaceScript();
    String errors = Shell.run("nft -f - <<'END'\n" + table + "END\n").errors();
    if (!errors.isEmpty()) {
      throw new IllegalStateException(errors);
    }
  }

  /** Sends several probes to each of these nodes, because some may be lost. */
  void send(Collection<String> nodes) throws IOException, InterruptedException {
    byte[] data =
        ByteBuffer.allocate(2 * Integer.BYTES).putInt(MAGIC).putInt(self.number()).array();
    List<DatagramPacket> probes =
        others.stream()
            .filter(peer -> nodes.contains(peer.id()))
            .map(peer -> InetAddress.ofLiteral(peer.address()))
            .map(address -> new DatagramPacket(data, data.length, address, port))
            .toList();
    try (DatagramSocket socket = new DatagramSocket()) {
      for (int i = 0; i < PROBES_PER_NODE; i++) {
        probes.forEach(probe -> send(socket, probe));
        Thread.sleep(SEND_INTERVAL);
      }
    }
  }

  private static void send(DatagramSocket socket, DatagramPacket probe) {
    try {
      socket.send(probe);
    } catch (IOException e) {
      // This host's own firewall may reject it. The other node then reports it as missing.
      LOG.debug("a probe was not sent", e);
    }
  }

  /** The IDs of the nodes whose probes have arrived. */
  List<String> senders() throws InterruptedException {
    String rules = Shell.run("nft list chain " + TABLE + " senders").text();
    return NONZERO_COUNTER.matcher(rules).results().map(found -> found.group(1)).toList();
  }

  static void removeTable() throws InterruptedException {
    var _ = Shell.run("nft delete table " + TABLE);
  }

  @Override
  public void close() {
    try {
      removeTable();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
