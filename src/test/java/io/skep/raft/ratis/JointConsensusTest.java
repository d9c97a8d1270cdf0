package io.skep.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class JointConsensusTest {
  private static final int MEMBERS = 6;
  private static final List<Set<RaftPeerId>> GROUPS =
      IntStream.range(1, 1 << MEMBERS).mapToObj(JointConsensusTest::group).toList();

  private static Set<RaftPeerId> group(int bits) {
    return IntStream.range(0, MEMBERS)
        .filter(at -> (bits >> at & 1) == 1)
        .mapToObj(at -> RaftPeerId.valueOf("m" + at))
        .collect(Collectors.toSet());
  }

  private static boolean isMajority(Set<RaftPeerId> group, Predicate<RaftPeerId> votes) {
    return group.stream().filter(votes).count() > group.size() / 2;
  }

  /** Covers every change among six members, also those that replace or add several. */
  @Test
  void theVotersOfAWinnerOverlapThoseOfAnyOtherAndEachMajority() {
    for (var before : GROUPS) {
      for (var after : GROUPS) {
        var joint = new JointConsensus(before, after);
        var needless = GROUPS.getLast().stream().filter(joint::changesOnly).toList();
        for (var voters : GROUPS) {
          Predicate<RaftPeerId> counted = one -> voters.contains(one) || needless.contains(one);
          Predicate<RaftPeerId> rest = one -> !voters.contains(one) || needless.contains(one);
          if (isMajority(before, counted) && isMajority(after, counted)) {
            assertThat(isMajority(before, rest) || isMajority(after, rest))
                .as("%s elected by %s", joint, voters)
                .isFalse();
          }
        }
      }
    }
  }

  @Test
  void everyVoteIsNeededOutsideOfAChange() {
    assertThat(group(1)).noneMatch(new JointConsensus(Set.of(), group(1))::changesOnly);
  }

  @Test
  void aLeavingMemberGetsTheEntryAfterAMajorityOfTheOthers() {
    var leaving = RaftPeerId.valueOf("m3");
    var removal = new JointConsensus(group(0b1111), group(0b0111));
    assertThat(removal.isTooEarlyFor(leaving, group(0b0001)::contains)).isTrue();
    assertThat(removal.isTooEarlyFor(leaving, group(0b0011)::contains)).isFalse();
    assertThat(removal.newMembers()).noneMatch(one -> removal.isTooEarlyFor(one, _ -> false));
  }
}
