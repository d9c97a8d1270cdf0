package io.skep.daemon.swarm;

import static io.skep.api.forwarding.ForwardedRequest.NOT_LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.transport.ControlException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request waits for a new leader, and for nothing else. */
final class LeaderRequestsTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private static String ask(Duration limit, Integer... refusals) throws InterruptedException {
    Iterator<Integer> next = List.of(refusals).iterator();
    return LeaderRequests.retryDuringElection(
        () -> {
          if (next.hasNext()) {
            int status = next.next();
            throw new ControlException(status, "status " + status);
          }
          return "answer";
        },
        limit);
  }

  @Test
  void itIsRepeatedWhileNoManagerLeads() throws InterruptedException {
    assertThat(ask(LONG, NOT_LEADER, NOT_LEADER)).isEqualTo("answer");
  }

  @Test
  void anotherRefusalOrTheLimitEndsIt() {
    assertThatThrownBy(() -> ask(LONG, NOT_LEADER, 404)).hasMessage("status 404");
    assertThatThrownBy(() -> ask(Duration.ZERO, NOT_LEADER)).hasMessage("status " + NOT_LEADER);
  }
}
