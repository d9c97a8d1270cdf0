package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeState;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

final class ConditionDebouncerTest {
  private static final NodeId ID = new NodeId("n1");
  private static final NodeCondition FULL = NodeCondition.Type.DISK_FULL.withMessage("full");

  private final ConditionDebouncer damper =
      new ConditionDebouncer(FailureDetectorSettings.defaults());
  private final List<Long> events = new ArrayList<>();
  private List<NodeCondition> recorded = List.of();
  private NodeState state = NodeState.READY;
  private long second;

  /** Sends a report each second. */
  private void report(int seconds, LongFunction<List<NodeCondition>> conditions) {
    for (int i = 0; i < seconds; i++, second++) {
      Node node = SessionHoldersTest.node(state, null, recorded);
      damper
          .report(ID, node, conditions.apply(second), Duration.ofSeconds(second).toNanos())
          .ifPresent(
              next -> {
                recorded = next;
                events.add(second);
              });
    }
  }

  @Test
  void aConditionBeginsAfterThreeSecondsAndEndsAfterFive() {
    report(10, _ -> List.of(FULL));
    assertThat(recorded).containsExactly(FULL);
    report(10, _ -> List.of());
    assertThat(events).containsExactly(3L, 15L);
  }

  @Test
  void aLostAddressBeginsAtOnceAndIsHeldLikeAnyOther() {
    NodeCondition lost = NodeCondition.Type.ADDRESS_CHANGED.withMessage("lost");
    report(60, now -> now % 4 == 0 ? List.of(lost) : List.of());

    assertThat(events).containsExactly(0L);
  }

  @Test
  void aShortOneLeavesNoEvent() {
    report(60, now -> now % 4 == 0 ? List.of() : List.of(FULL));
    assertThat(events).isEmpty();
  }

  @Test
  void oneThatComesAndGoesIsHeldLongerEachTime() {
    report(3_600, now -> now / 30 % 2 == 0 ? List.of(FULL) : List.of());
    assertThat(events).hasSizeLessThan(60); // 120 changes were reported
  }

  @Test
  void earlierConditionsOfOtherTypesDoNotProlongOne() {
    report(
        200,
        now ->
            now / 25 % 2 == 0
                ? List.of(NodeCondition.Type.CLOCK_WRONG.withMessage("ahead"))
                : List.of());
    report(10, _ -> List.of(FULL));
    report(6, _ -> List.of());
    assertThat(recorded).doesNotContain(FULL);
  }

  @Test
  void aMessageThatKeepsChangingIsRecordedRarely() {
    report(3_600, now -> List.of(NodeCondition.Type.CLOCK_WRONG.withMessage(now + " s ahead")));
    assertThat(events).hasSizeBetween(2, 60);
  }

  @Test
  void theMostSeriousComesFirstAndAnUnknownTypeLast() {
    NodeCondition later = new NodeCondition("Overheated", "hot", null, null);
    NodeCondition engine = NodeCondition.Type.ENGINE_UNAVAILABLE.withMessage("hangs");
    report(5, _ -> List.of(later, FULL, engine));
    assertThat(recorded).containsExactly(engine, FULL, later);
    assertThat(later.blocksTasks(true)).isFalse();
  }

  @Test
  void aNodeThatIsNotReadyKeepsItsConditions() {
    report(5, _ -> List.of(FULL));
    state = NodeState.DOWN;
    report(60, _ -> List.of());
    assertThat(recorded).containsExactly(FULL);
  }

  @Test
  void whatTheLeaderHasObservedEndsWhenItIsNoLongerSeen() {
    damper.observe(ID, NodeCondition.Type.DUPLICATE_IDENTITY.withMessage("two"), 0);
    report(60, _ -> List.of());
    assertThat(events).containsExactly(3L, 35L);
  }

  @Test
  void aNodesTextIsOneShortLineThatKeepsItsRemedy() {
    String message =
        NodeCondition.Type.DISK_FULL
            .withMessage("\033[2J\n" + "x".repeat(5_000) + " Free it.")
            .sanitized()
            .message();
    assertThat(message).hasSize(1_000).startsWith("\\u001b[2J\\nx").endsWith(" Free it.");
  }
}
