package io.skep.dispatcher;

import static io.skep.dispatcher.SessionHolders.Outcome.ACCEPTED;
import static io.skep.dispatcher.SessionHolders.Outcome.DUPLICATE;
import static io.skep.dispatcher.SessionHolders.Outcome.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.simulation.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A cloned worker and its original took the session from each other twice a second. */
final class SessionHoldersTest {
  private static final NodeId ID = new NodeId("n1");
  private static final String ORIGINAL = "10.0.0.2";
  private static final String COPY = "10.0.0.3";
  private static final Node READY = node(NodeState.READY, null, List.of());
  private static final List<NodeCondition> KNOWN =
      List.of(SessionHolders.duplicateCondition(READY, COPY));

  private final SessionHolders holders = new SessionHolders(new NodeId("leader"));

  static Node node(NodeState state, String message, List<NodeCondition> conditions) {
    return new Node(
        Specs.node("active", Map.of()),
        null,
        new NodeStatus(state, message, ORIGINAL),
        null,
        1,
        Instant.EPOCH,
        Instant.EPOCH,
        null,
        false,
        conditions);
  }

  private SessionHolders.Outcome judge(Node node, String address, int second) {
    return holders.decide(
        ID, node, address, Duration.ofSeconds(10), Duration.ofSeconds(second).toNanos());
  }

  @Test
  void theFirstHostKeepsTheSessionAndIsKnownToLiveOnceItOutlastsTheSilence() {
    holders.opened(ID, ORIGINAL);

    assertThat(judge(READY, ORIGINAL, 0)).isEqualTo(ACCEPTED);
    assertThat(judge(READY, COPY, 0)).isEqualTo(REFUSED);
    assertThat(judge(READY, COPY, 10)).isEqualTo(REFUSED);
    assertThat(judge(READY, COPY, 11)).isEqualTo(DUPLICATE);
    assertThat(KNOWN.getFirst().message()).contains(ORIGINAL, "leave\" on " + COPY);
  }

  @Test
  void aHostWithANewAddressGetsInOnceItsOldSessionIsSilentOrClosed() {
    holders.opened(ID, ORIGINAL);
    assertThat(judge(READY, COPY, 0)).isEqualTo(REFUSED);
    assertThat(judge(node(NodeState.UNKNOWN, NodeStatus.SILENT, List.of()), COPY, 3))
        .isEqualTo(ACCEPTED);

    holders.closed(ID);
    assertThat(judge(READY, COPY, 11)).isEqualTo(ACCEPTED);
  }

  @Test
  void aCopyOfTheLeaderIsRefusedAlthoughTheLeaderHasNoSession() {
    SessionHolders own = new SessionHolders(ID);
    Duration silence = Duration.ofSeconds(10);

    assertThat(own.decide(ID, READY, COPY, silence, 0)).isEqualTo(REFUSED);
    assertThat(own.decide(ID, READY, COPY, silence, silence.toNanos() + 1)).isEqualTo(DUPLICATE);
    own.opened(ID, COPY);
    assertThat(own.isHeldByClone(ID, READY)).isTrue();
  }

  @Test
  void theHostAtTheRecordedAddressTakesTheSessionFromACopyThatCameFirst() {
    holders.opened(ID, COPY);
    assertThat(judge(READY, ORIGINAL, 0)).isEqualTo(ACCEPTED);
  }

  @Test
  void aKnownCopyStaysOutThroughARestartOrFailoverUntilTheNodeIsDown() {
    assertThat(judge(node(NodeState.UNKNOWN, "stopped", KNOWN), COPY, 0)).isEqualTo(DUPLICATE);
    assertThat(judge(node(NodeState.DOWN, "gone", KNOWN), COPY, 0)).isEqualTo(ACCEPTED);

    holders.opened(ID, COPY);
    assertThat(holders.isHeldByClone(ID, node(NodeState.READY, null, KNOWN))).isTrue();
  }
}
