package io.skep.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.node.Reachability;
import io.skep.raft.Managers.Manager;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A leader that stops transfers its leadership to the manager that has responded for the longest
 * time.
 */
final class PeerReachabilityTest {
  private final PeerReachability peerReachability = new PeerReachability();
  private final Manager leader = new Manager("m1", "", true, Reachability.REACHABLE);
  private final Manager second = follower("m2", Reachability.REACHABLE);
  private final Manager third = follower("m3", Reachability.REACHABLE);

  private static Manager follower(String id, Reachability reachability) {
    return new Manager(id, "", false, reachability);
  }

  @Test
  void whoHasJustComeBackIsNotChosen() {
    peerReachability.recordReachable(List.of(leader, second, third), 1);
    peerReachability.recordReachable(
        List.of(leader, follower("m2", Reachability.UNREACHABLE), third), 2);
    peerReachability.recordReachable(List.of(leader, second, third), 3);
    assertThat(peerReachability.mostStableFirst(List.of(leader, second, third)))
        .containsExactly(third, second);
  }

  @Test
  void whoDoesNotAnswerNowIsNotChosen() {
    peerReachability.recordReachable(List.of(leader, second, third), 1);
    var silent = follower("m2", Reachability.UNREACHABLE);
    assertThat(peerReachability.mostStableFirst(List.of(leader, silent, third)))
        .containsExactly(third);
    assertThat(peerReachability.mostStableFirst(List.of(leader, silent))).isEmpty();
  }

  @Test
  void whoWasNeverNotedIsChosenIfThereIsNoOther() {
    assertThat(peerReachability.mostStableFirst(List.of(leader, second))).containsExactly(second);
    peerReachability.recordReachable(List.of(leader, third), 1);
    assertThat(peerReachability.mostStableFirst(List.of(leader, second, third)))
        .containsExactly(third, second);
  }
}
