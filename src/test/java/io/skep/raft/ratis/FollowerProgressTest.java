package io.skep.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which followers may get their entries later. */
final class FollowerProgressTest {
  private static List<Boolean> spare(int voters, FollowerProgress... followers) {
    return Stream.of(followers).map(each -> each.canBeDelayed(List.of(followers), voters)).toList();
  }

  private static FollowerProgress at(long stored, long time) {
    return new FollowerProgress(false, stored, time);
  }

  @Test
  void theQuickestMakeTheMajority() {
    assertThat(spare(3, at(7, 2), at(7, 1))).containsExactly(true, false);
    assertThat(spare(4, at(7, 1), at(7, 2), at(7, 3))).containsExactly(false, false, true);
    assertThat(spare(5, at(7, 4), at(7, 1), at(7, 3), at(7, 2)))
        .containsExactly(true, false, true, false);
  }

  @Test
  void aFollowerThatStopsAnsweringIsOvertaken() {
    assertThat(spare(3, at(7, 1), at(8, 9))).containsExactly(true, false);
    assertThat(spare(3, new FollowerProgress(true, 7, 1), at(8, 9))).containsExactly(false, false);
  }

  @Test
  void aFollowerWithAWaitingClientTakesAnothersPlace() {
    assertThat(spare(3, at(7, 1), new FollowerProgress(true, 7, 2))).containsExactly(true, false);
  }

  @Test
  void noneIsSpareThatTheMajorityNeeds() {
    assertThat(spare(2, at(7, 1))).containsExactly(false);
    assertThat(spare(3, at(7, 1), at(7, 1))).containsExactly(false, false);
    assertThat(spare(5, at(7, 1), at(3, 2))).containsExactly(false, false);
  }
}
