package io.skep.membership.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.node.Maintenance;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order of an upgrade or a reboot, and when it must not go on. */
final class MaintenanceOrderTest {
  private static ListedNode node(
      String name,
      boolean isManager,
      boolean isLeader,
      boolean isUp,
      String availability,
      Map<String, String> labels) {
    return new ListedNode(
        name,
        name,
        "",
        isManager,
        isLeader,
        isManager && isUp,
        isUp ? "ready" : "down",
        availability,
        labels);
  }

  @Test
  void anUnfinishedNodeComesFirstAndTheLeaderLast() {
    List<ListedNode> nodes =
        List.of(
            node("a", true, true, true, "active", Map.of()),
            node("b", true, false, true, "active", Map.of()),
            node("c", false, false, true, "active", Map.of()),
            node("d", true, false, true, "active", Map.of(Maintenance.LABEL, "true")));

    assertThat(MaintenanceOrder.sorted(nodes))
        .extracting(ListedNode::name)
        .containsExactly("d", "c", "b", "a");
  }

  /** Tries every set of managers that are down, in swarms of three to seven. */
  @Test
  void aManagerMayStopOnlyIfAMajorityRemains() {
    for (int managers = 3; managers <= 7; managers++) {
      for (int down = 0; down < 1 << managers; down += 2) {
        int mask = down;
        List<ListedNode> all =
            IntStream.range(0, managers)
                .mapToObj(n -> node("m" + n, true, false, (mask >> n & 1) == 0, "active", Map.of()))
                .toList();
        int remaining = managers - Integer.bitCount(down) - 1;

        assertThat(MaintenanceOrder.reasonNotToStop(all.getFirst(), all).isEmpty())
            .as("%d managers, down: %s", managers, Integer.toBinaryString(down))
            .isEqualTo(2 * remaining > managers);
      }
    }
  }

  @Test
  void noNodeStopsWhileAnotherIsNotBack() {
    ListedNode next = node("a", false, false, true, "active", Map.of());
    ListedNode away = node("b", false, false, false, "active", Map.of(Maintenance.LABEL, "true"));

    assertThat(MaintenanceOrder.reasonNotToStop(next, List.of(next, away)))
        .hasValueSatisfying(why -> assertThat(why).startsWith("b "));
    assertThat(MaintenanceOrder.reasonNotToStop(away, List.of(next, away))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "true, active, drain, active",
    "true, drain, drain, drain",
    "false, active, drain, drain",
    "true, drain, active, active"
  })
  void aRebootUndoesOnlyItsOwnDrain(boolean hasBegun, String marked, String present, String own) {
    Map<String, String> labels =
        Map.of(
            Maintenance.LABEL, String.valueOf(hasBegun),
            RebootMark.LABEL, new RebootMark(Instant.EPOCH, "boot", marked).labelValue());

    assertThat(RebootMark.originalAvailability(node("a", false, false, true, present, labels)))
        .isEqualTo(own);
  }
}
