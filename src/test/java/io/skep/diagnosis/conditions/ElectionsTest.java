package io.skep.diagnosis.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.diagnosis.health.ManagerProblems;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A manager notices that leaders do not last, or that writes hang. */
final class ElectionsTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private final Elections elections = new Elections(START);

  private void open(int count, long first, long distance) {
    LongStream.range(0, count)
        .forEach(each -> elections.recordTermStart(START.plusSeconds(first + each * distance)));
  }

  @Test
  void manyTermsAreReportedUntilALeaderLasts() {
    open(7, 0, 1);
    assertThat(elections.problem(START.plusSeconds(7))).isEmpty();
    open(1, 7, 1);
    assertThat(elections.problem(START.plusSeconds(8)).orElseThrow()).contains("keep electing");
    assertThat(elections.problem(START.plusSeconds(28))).isEmpty();
  }

  @Test
  void termsFromBeforeTheStartOrFarApartDoNotCount() {
    open(10, -10, 1);
    assertThat(elections.problem(START)).isEmpty();
    open(10, 0, 60);
    assertThat(elections.problem(START.plusSeconds(541))).isEmpty();
  }

  @Test
  void aWriteThatHangsIsReported() {
    assertThat(ManagerProblems.ofStuckWrites(Duration.ofSeconds(9))).isEmpty();
    assertThat(ManagerProblems.ofStuckWrites(Duration.ofSeconds(12)).orElseThrow())
        .contains("cannot write", "12 s");
  }
}
