package io.skep.diagnosis.conditions;

import io.skep.journal.JournalUnavailableException;
import io.skep.leader.WrongClocks;
import io.skep.model.spec.node.NodeCondition;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds this node's conditions (problems such as a full disk), except the Docker Engine's. The
 * agent reports them to the leader, and {@code skep health} and {@code skep doctor} show them.
 */
public final class HostConditions {
  private HostConditions() {}

  /** Checks the host; blocks. */
  public static List<NodeCondition> of(ExaminedNode node, Instant now) {
    Stream<NodeCondition> conditions =
        Stream.of(
                diskProblem(node.dataDirectory(), node.engineDirectories()),
                node.addressProblem().map(NodeCondition.Type.ADDRESS_CHANGED::withMessage),
                node.networkFailure().map(HostConditions::networkUnavailable),
                node.asManager().flatMap(HostConditions::journalDiverged),
                CertificateHealth.message(node, now)
                    .map(NodeCondition.Type.CERTIFICATE_INVALID::withMessage),
                clockSkew(node),
                driverFailure(node.driverErrors()),
                node.missingNetworkSupport().map(HostConditions::networkUnsupported),
                node.promotionBlocker().map(NodeCondition.Type.PROMOTION_BLOCKED::withMessage),
                node.backups().overdueCondition(now))
            .flatMap(Optional::stream);
    return Stream.concat(conditions, node.packetLoss().stream()).toList();
  }

  private static Optional<NodeCondition> diskProblem(
      Path dataDirectory, List<Path> engineDirectories) {
    return DiskConditions.ofDataDirectory(dataDirectory)
        .or(
            () ->
                engineDirectories.stream()
                    .map(DiskConditions::ofEngineRoot)
                    .flatMap(Optional::stream)
                    .findFirst());
  }

  private static Optional<NodeCondition> journalDiverged(ExaminedManager manager) {
    return manager
        .journal()
        .whyUnavailable()
        .filter(why -> why.reason() == JournalUnavailableException.Reason.DIVERGED)
        .map(
            why ->
                NodeCondition.Type.LEADER_BEHIND.withMessage("Its journal: " + why.getMessage()));
  }

  private static NodeCondition networkUnavailable(String why) {
    return NodeCondition.Type.NETWORK_UNAVAILABLE.withMessage(
        "The node cannot apply its network settings (%s). Run \"skep net check\" on a manager."
            .formatted(why));
  }

  private static NodeCondition networkUnsupported(String why) {
    return NodeCondition.Type.NETWORK_UNSUPPORTED.withMessage(
        "The node has no overlay networks and no routing mesh: %s. Run \"skep doctor\" on it."
            .formatted(why));
  }

  private static Optional<NodeCondition> clockSkew(ExaminedNode node) {
    return node.wrongClocks().stream()
        .filter(each -> each.node().equals(node.state().nodeId()))
        .findFirst()
        .map(own -> NodeCondition.Type.CLOCK_WRONG.withMessage(WrongClocks.warning(own)));
  }

  private static Optional<NodeCondition> driverFailure(List<String> errors) {
    return errors.isEmpty()
        ? Optional.empty()
        : Optional.of(
            NodeCondition.Type.DRIVER_UNAVAILABLE.withMessage(
                "A CSI driver of this node does not answer: " + String.join("; ", errors)));
  }
}
