package io.skep.diagnosis.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import io.skep.protocol.AgentAnswer.Encryption;
import io.skep.protocol.AgentAnswer.Path;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The results of the probes between nodes, and the faults that they show. Maps are by node ID.
 *
 * @param port the UDP port of the probes
 * @param mtu the size of the largest packet that must pass inside VXLAN, in bytes
 * @param networks the networks that determine the MTU
 * @param nodes the nodes that took part
 * @param devices the network device through which each node sends
 * @param probed each node's probe results, by target node
 * @param receivedFrom for each node, the nodes whose probes it received
 * @param encryption each node's support for encrypted networks; empty if there are none
 */
record PathResults(
    int port,
    int mtu,
    List<OverlayNetwork> networks,
    Map<String, Peer> nodes,
    Map<String, String> devices,
    Map<String, Map<String, Path>> probed,
    Map<String, Set<String>> receivedFrom,
    Map<String, Encryption> encryption) {

  /** A UDP port of one node that another node's packets do not reach. */
  record BlockedPort(Peer from, Peer to, int port) {
    NetworkFault fault() {
      return closedPortFault(from, to, port);
    }
  }

  private static final String TOO_LARGE_PREFIX = "packets of more than ";

  static boolean isPacketSizeFault(NetworkFault fault) {
    return fault.problem().startsWith(TOO_LARGE_PREFIX);
  }

  List<NetworkFault> faults() {
    List<NetworkFault> faults = new ArrayList<>();
    for (Peer from : nodes.values()) {
      unableToEncrypt(from).ifPresent(faults::add);
      probed
          .getOrDefault(from.id(), Map.of())
          .forEach(
              (id, path) -> {
                Peer to = nodes.get(id);
                if (to != null) {
                  fault(from, to, path).ifPresent(faults::add);
                  if (isTunnelClosed(from, to)) {
                    faults.add(closedPortFault(from, to, OverlayNames.encryptedPort(port)));
                  }
                }
              });
    }
    return faults;
  }

  List<BlockedPort> closedPorts() {
    Set<NetworkFault> faults = Set.copyOf(faults());
    List<BlockedPort> all = new ArrayList<>();
    for (Peer from : nodes.values()) {
      for (String id : probed.getOrDefault(from.id(), Map.of()).keySet()) {
        Peer to = nodes.get(id);
        if (to != null && !faults.isEmpty()) {
          Stream.of(port, OverlayNames.encryptedPort(port))
              .map(each -> new BlockedPort(from, to, each))
              .filter(each -> faults.contains(each.fault()))
              .forEach(all::add);
        }
      }
    }
    return all;
  }

  private Optional<NetworkFault> unableToEncrypt(Peer node) {
    return Optional.ofNullable(encryption.get(node.id()))
        .map(Encryption::missing)
        .filter(missing -> !missing.isEmpty())
        .map(
            missing ->
                new NetworkFault(
                    node.name(),
                    "",
                    "cannot take part in encrypted networks: " + missing,
                    "apt install wireguard-tools wireguard-go, then restart its daemon"));
  }

  /** Whether both nodes support encryption, but encrypted packets do not arrive. */
  private boolean isTunnelClosed(Peer from, Peer to) {
    Encryption here = encryption.get(from.id());
    Encryption there = encryption.get(to.id());
    // "missing": what a node lacks for encryption. "heard": the nodes whose packets reach it.
    return here != null
        && there != null
        && here.missing().isEmpty()
        && there.missing().isEmpty()
        && !there.heard().contains(from.id());
  }

  private Optional<NetworkFault> fault(Peer from, Peer to, Path path) {
    if (!path.answered()) {
      return unanswered(from, to);
    }
    if (path.largest() == 0) { // largest: the size of the largest packet that arrived intact
      return Optional.of(checksumFault(from, to, "packets arrive with wrong checksums"));
    }
    if (path.largest() < mtu) {
      return Optional.of(tooLarge(from, to, path.largest()));
    }
    return path.transfers() || losesLargePackets(to, from) // transfers: a TCP transfer completed
        ? Optional.empty()
        : Optional.of(
            checksumFault(from, to, "small packets pass, but transfers over TCP break off"));
  }

  private NetworkFault tooLarge(Peer from, Peer to, int innerBytes) {
    PacketSizes sizes = PacketSizes.of(nodes.values());
    int maxBytes = innerBytes + sizes.vxlanOverhead();
    return new NetworkFault(
        from.name(),
        to.name(),
        TOO_LARGE_PREFIX + maxBytes + " bytes are lost",
        sizes.remedy(networks, maxBytes));
  }

  /** Whether this path loses large packets, which also breaks transfers the other way. */
  private boolean losesLargePackets(Peer from, Peer to) {
    Path path = probed.getOrDefault(from.id(), Map.of()).get(to.id());
    return path != null && path.largest() < mtu;
  }

  /** Blames an unanswered probe on the direction in which packets did not arrive. */
  private Optional<NetworkFault> unanswered(Peer from, Peer to) {
    if (!hasReceivedFrom(to, from)) {
      return Optional.of(closedPortFault(from, to, port));
    }
    return hasReceivedFrom(from, to)
        ? Optional.of(
            new NetworkFault(
                from.name(),
                to.name(),
                "many packets are lost or late",
                "see whether the hosts or the network between them are overloaded"))
        : Optional.empty(); // Reported for the opposite direction.
  }

  private static NetworkFault closedPortFault(Peer from, Peer to, int port) {
    return new NetworkFault(
        from.name(),
        to.name(),
        "UDP port %d is closed".formatted(port),
        "let UDP packets from %s to %s port %d pass every firewall"
            .formatted(from.address(), to.address(), port));
  }

  private boolean hasReceivedFrom(Peer node, Peer other) {
    return receivedFrom.getOrDefault(node.id(), Set.of()).contains(other.id());
  }

  /**
   * Network cards, above all VMware's, can compute wrong checksums inside VXLAN. A host that stalls
   * for two seconds during the probes looks the same.
   */
  private NetworkFault checksumFault(Peer from, Peer to, String problem) {
    String device = devices.getOrDefault(from.id(), "");
    return new NetworkFault(
        from.name(),
        to.name(),
        problem,
        "if a second check finds this too, on %s: ethtool -K %s tx-checksum-ip-generic off"
            .formatted(from.name(), device.isEmpty() ? "DEVICE" : device));
  }
}
