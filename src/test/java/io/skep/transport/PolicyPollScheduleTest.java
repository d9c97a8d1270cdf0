package io.skep.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PolicyPollScheduleTest {
  private final PolicyPollSchedule requests = new PolicyPollSchedule();

  private long dueIn(int rounds) {
    return IntStream.range(0, rounds).filter(round -> requests.tickAndCheckDue()).count();
  }

  @Test
  void asksInEachRoundWhileNobodyAnnounces() {
    requests.recordFetched(null);
    assertThat(dueIn(3)).isEqualTo(3);
  }

  @Test
  void asksUntilTheAnnouncedPolicyHasComeAndThenRarely() {
    assertThat(requests.announce("a")).isTrue();
    assertThat(dueIn(2)).isEqualTo(2);
    requests.recordFetched("a");
    assertThat(dueIn(59)).isZero();
    assertThat(requests.tickAndCheckDue()).isTrue();
  }

  @Test
  void aNewSessionWithTheSameMarkCostsNoRequest() {
    requests.announce("a");
    requests.recordFetched("a");
    requests.announce(null);
    assertThat(requests.announce("a")).isFalse();
    assertThat(requests.tickAndCheckDue()).isFalse();
  }

  @Test
  void anAnswerToAnEarlierMarkDoesNotCount() {
    requests.announce("a");
    requests.announce("b");
    requests.recordFetched("a");
    assertThat(requests.tickAndCheckDue()).isTrue();
  }
}
