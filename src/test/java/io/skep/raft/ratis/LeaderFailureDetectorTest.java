package io.skep.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Which manager is the first candidate after the leader has failed. */
final class LeaderFailureDetectorTest {
  private static final List<String> MEMBERS = List.of("d", "b", "a", "c");

  @Test
  void eachOfThoseThatRemainHasATurnOfItsOwnByTheOrderOfTheirNames() {
    assertThat(LeaderFailureDetector.candidacyRank(MEMBERS, "b", "a")).isZero();
    assertThat(LeaderFailureDetector.candidacyRank(MEMBERS, "b", "c")).isEqualTo(1);
    assertThat(LeaderFailureDetector.candidacyRank(MEMBERS, "b", "d")).isEqualTo(2);
  }

  @Test
  void whoComesAfterTheLeaderDoesNotWaitForIt() {
    assertThat(LeaderFailureDetector.candidacyRank(MEMBERS, "a", "b")).isZero();
  }
}
