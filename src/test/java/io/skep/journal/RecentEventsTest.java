package io.skep.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The cache is bounded by the number of its events and by their bytes. */
final class RecentEventsTest {
  private final RecentEvents recent = new RecentEvents();

  @Test
  void ofSmallEventsTheNewestThousandsAreKept() {
    add(1, 5_000, 1_000);
    assertThat(recent.eventsAfter(2_952, 5_000)).hasSize(2_048);
    assertThat(recent.eventsAfter(2_951, 5_000)).isEmpty();
  }

  @Test
  void ofLargeEventsOnlyFewAreKept() {
    add(1, 100, 2 << 20);
    assertThat(recent.eventsAfter(92, 100)).hasSize(8);
    assertThat(recent.eventsAfter(91, 100)).isEmpty();
  }

  @Test
  void whatPrecedesAGapIsForgottenAndTakesNoRoom() {
    add(1, 8, 2 << 20);
    add(10, 17, 2 << 20);
    assertThat(recent.eventsAfter(7, 100)).isEmpty();
    assertThat(recent.eventsAfter(9, 100)).hasSize(8);
  }

  private void add(long first, long last, int size) {
    for (long index = first; index <= last; index++) {
      recent.add(StoredEvent.of(index, 1, Instant.EPOCH, "a", index, ""), size);
    }
  }
}
