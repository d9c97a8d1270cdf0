package io.skep.diagnosis.health;

import io.skep.journal.JournalUnavailableException;
import io.skep.leader.WrongClocks;
import io.skep.model.spec.node.NodeCondition;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds this node's conditions (problems such as a full disk). The agent adds the engine's
 * condition and reports them to the leader; {@code skep health} and {@code skep doctor} show them
 * on the node itself.
 */
public final class HostConditions {
  private HostConditions() {}

  /** Checks the host; blocks. */
  public static List<NodeCondition> of(ExaminedNode node, Instant now) {
    Stream<NodeCondition> ofHost =
        Stream.of(
                disks(node.dataDirectory(), node.engineDirectories()),
                node.addressTrouble().map(NodeCondition.Type.ADDRESS_CHANGED::because),
                node.networkFailure().map(HostConditions::networksFail),
                node.asManager().flatMap(HostConditions::diverged),
                CertificateHealth.message(node, now)
                    .map(NodeCondition.Type.CERTIFICATE_INVALID::because),
                clock(node),
                drivers(node.driverTroubles()),
                node.networkTrouble().map(HostConditions::networksUnsupported),
                node.promotionTrouble().map(NodeCondition.Type.PROMOTION_BLOCKED::because),
                node.backups().overdue(now))
            .flatMap(Optional::stream);
    return Stream.concat(ofHost, node.packetLoss().stream()).toList();
  }

  private static Optional<NodeCondition> disks(Path own, List<Path> engines) {
    return DiskConditions.ofDataDirectory(own)
        .or(
            () ->
                engines.stream()
                    .map(DiskConditions::ofEngineRoot)
                    .flatMap(Optional::stream)
                    .findFirst());
  }

  private static Optional<NodeCondition> diverged(ExaminedManager manager) {
    return manager
        .journal()
        .unavailable()
        .filter(why -> why.reason() == JournalUnavailableException.Reason.DIVERGED)
        .map(why -> NodeCondition.Type.LEADER_BEHIND.because("Its journal: " + why.getMessage()));
  }

  private static NodeCondition networksFail(String why) {
    return NodeCondition.Type.NETWORK_UNAVAILABLE.because(
        "The node cannot apply its network settings (%s). Run \"skep net check\" on a manager."
            .formatted(why));
  }

  private static NodeCondition networksUnsupported(String why) {
    return NodeCondition.Type.NETWORK_UNSUPPORTED.because(
        "The node has no overlay networks and no routing mesh: %s. Run \"skep doctor\" on it."
            .formatted(why));
  }

  private static Optional<NodeCondition> clock(ExaminedNode node) {
    return node.clocks().stream()
        .filter(each -> each.node().equals(node.state().nodeId()))
        .findFirst()
        .map(own -> NodeCondition.Type.CLOCK_WRONG.because(WrongClocks.words(own)));
  }

  private static Optional<NodeCondition> drivers(List<String> troubles) {
    return troubles.isEmpty()
        ? Optional.empty()
        : Optional.of(
            NodeCondition.Type.DRIVER_UNAVAILABLE.because(
                "A CSI driver of this node does not answer: " + String.join("; ", troubles)));
  }
}
