package io.skep.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PendingJoinTest {
  @ParameterizedTest
  @CsvSource({"false, 20", "true, 90"})
  void theClientOfAnAdmittedNodeWaitsForItsStart(boolean isAdmitted, long seconds) {
    List<Duration> waits = new ArrayList<>();
    CompletableFuture<Void> joined = new CompletableFuture<>();

    var answer =
        PendingJoin.withTimeout(
            joined,
            () -> isAdmitted,
            delay -> {
              waits.add(delay);
              return Runnable::run;
            });

    assertThat(waits.stream().mapToLong(Duration::toSeconds).sum()).isEqualTo(seconds);
    assertThat(answer.toCompletableFuture().exceptionNow())
        .hasMessageContaining("will continue in the background");
    assertThat(joined).isNotDone();
  }
}
