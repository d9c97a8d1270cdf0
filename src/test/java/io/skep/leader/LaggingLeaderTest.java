package io.skep.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers.Manager;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LaggingLeaderTest {
  private static final long FAR_BEHIND = 800_000;
  private static final List<Manager> OTHERS =
      Stream.of("b", "c", "d")
          .map(id -> new Manager(id, id + ":2378", false, Reachability.REACHABLE))
          .toList();

  private final LaggingLeader leader = new LaggingLeader();

  @Test
  void oneThatStartsFromACheckpointOrIsAloneLeads() {
    assertThat(leader.chooseSuccessor(20_000, OTHERS)).isEmpty();
    assertThat(leader.chooseSuccessor(FAR_BEHIND, List.of())).isEmpty();
  }

  @Test
  void oneThatGetsTheLeadershipBackTriesAnotherAndThenKeepsIt() {
    assertThat(leader.chooseSuccessor(FAR_BEHIND, OTHERS)).contains("b");
    assertThat(leader.chooseSuccessor(FAR_BEHIND, OTHERS)).contains("c");
    assertThat(leader.chooseSuccessor(FAR_BEHIND, OTHERS)).isEmpty();
  }

  @Test
  void oneThatHasCaughtUpAndLagsAgainBeginsAnew() {
    assertThat(leader.chooseSuccessor(FAR_BEHIND, OTHERS)).contains("b");
    assertThat(leader.chooseSuccessor(0, OTHERS)).isEmpty();
    assertThat(leader.chooseSuccessor(FAR_BEHIND, OTHERS)).contains("b");
  }
}
