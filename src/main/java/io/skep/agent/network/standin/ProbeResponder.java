package io.skep.agent.network.standin;

import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.network.datapath.Shell;
import io.skep.protocol.probe.TaskProbe;
import io.skep.protocol.probe.TaskProbe.Liveness;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@link TaskProbe}s, with which other nodes ask whether this node's tasks still run. They
 * arrive on the kernel's VXLAN port, so an nftables table redirects them to a socket on another
 * port. It does so after the host's firewall, which therefore needs no extra rule.
 */
public final class ProbeResponder implements AutoCloseable {
  private static final String DELETE_TABLE =
      "table inet skep_probes\ndelete table inet skep_probes\n";

  private final DatagramChannel channel;
  private final Supplier<Map<String, ContainerProcess>> processes;

  private ProbeResponder(
      DatagramChannel channel, Supplier<Map<String, ContainerProcess>> processes) {
    this.channel = channel;
    this.processes = processes;
  }

  /** Starts to answer on the address {@code local} (empty for any). Processes are by task ID. */
  public static ProbeResponder start(
      String local, int vxlanPort, Supplier<Map<String, ContainerProcess>> processes)
      throws IOException, InterruptedException {
    DatagramChannel channel = DatagramChannel.open();
    try {
      channel.bind(local.isEmpty() ? null : new InetSocketAddress(InetAddress.ofLiteral(local), 0));
      int socketPort = channel.socket().getLocalPort();
      String errors = nft(DELETE_TABLE + table(vxlanPort, socketPort));
      if (!errors.isEmpty()) {
        throw new IOException(errors);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      channel.close();
      throw e;
    }
    ProbeResponder responder = new ProbeResponder(channel, processes);
    Thread.ofVirtual().name("probe-responder").start(responder::serve);
    return responder;
  }

  /**
   * Builds the nftables table, which recognizes probes by their magic number. It restores the VXLAN
   * port in responses before conntrack sees them. It drops a firewall's ICMP errors for that port,
   * as they would make the host seem to have rebooted.
   */
  private static String table(int vxlanPort, int socketPort) {
    return """
      table inet skep_probes {
      chain questions { type filter hook input priority 400;
      udp dport %1$d @th,64,32 %3$d udp dport set %2$d
      }
      chain answers { type filter hook output priority -400;
      udp sport %2$d @th,64,32 %3$d udp sport set %1$d
      icmp type destination-unreachable @th,240,16 %1$d drop
      icmpv6 type destination-unreachable @th,400,16 %1$d drop
      }
      }
      """
        .formatted(vxlanPort, socketPort, TaskProbe.MAGIC);
  }

  /** Lazy: the helper process that answers while the Skep daemon is down sets up logging late. */
  private static Logger log() {
    return LoggerFactory.getLogger(ProbeResponder.class);
  }

  private static String nft(String commands) throws InterruptedException {
    return Shell.run("nft -f - <<'END'\n" + commands + "END\n").errors();
  }

  private void serve() {
    ByteBuffer datagram = ByteBuffer.allocate(TaskProbe.MAX_DATAGRAM_BYTES);
    while (channel.isOpen()) {
      try {
        SocketAddress from = channel.receive(datagram.clear());
        TaskProbe probe = TaskProbe.read(datagram.flip()).orElse(null);
        if (probe != null) {
          Map<String, ContainerProcess> known = processes.get();
          channel.send(probe.encodeResponse(task -> liveness(known.get(task))), from);
        }
      } catch (IOException e) {
        log().debug("a probe was not answered: {}", e.toString());
      }
    }
  }

  private static Liveness liveness(@Nullable ContainerProcess process) {
    return process == null
        ? Liveness.UNKNOWN
        : process.isRunning() ? Liveness.RUNNING : Liveness.ENDED;
  }

  /** Removes the table, which a killed responder may have left behind. */
  static void removeTable() throws InterruptedException {
    var _ = nft(DELETE_TABLE);
  }

  @Override
  public void close() {
    try (channel) {
      removeTable();
    } catch (IOException e) {
      log().debug("cannot close the socket for probes", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
