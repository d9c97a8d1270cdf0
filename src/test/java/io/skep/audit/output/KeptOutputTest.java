package io.skep.audit.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.protocol.TaskOutput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeptOutputTest {
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final KeptOutput NONE =
      new KeptOutput(new ServiceId("s"), 1, Instant.EPOCH, List.of());

  private static Failure failure(long minute, int spec) {
    return new Failure(
        new TaskId("t" + minute),
        "web.1.t" + minute,
        new NodeId("n"),
        "host",
        minute,
        spec,
        START.plusSeconds(60 * minute),
        "exit");
  }

  private static KeptOutput failing(KeptOutput before, long from, long to, int spec) {
    KeptOutput kept = before;
    for (long minute = from; minute <= to; minute++) {
      kept = kept.with(failure(minute, spec), TaskOutput.missing("none"));
    }
    return kept;
  }

  private static List<Integer> minutes(KeptOutput kept) {
    return kept.entries().stream()
        .map(entry -> Integer.parseInt(entry.failure().task().value().substring(1)))
        .toList();
  }

  @Test
  void aCrashLoopOfDaysKeepsItsFirstFailureAndTheLatest() {
    KeptOutput kept = failing(NONE, 1, 5000, 1);
    assertThat(minutes(kept))
        .containsExactly(5000, 4999, 4998, 4997, 4996, 4995, 4994, 4993, 4992, 1);
    assertThat(kept.lacksOutputOf(failure(4000, 1))).isFalse();
    assertThat(kept.lacksOutputOf(failure(5000, 1))).isFalse();
    assertThat(kept.lacksOutputOf(failure(5001, 1))).isTrue();
  }

  @Test
  void aPauseOrAnotherSpecBeginsASeries() {
    KeptOutput kept = failing(NONE, 1, 20, 1);
    assertThat(minutes(failing(kept, 100, 120, 1))).hasSize(10).endsWith(100);
    assertThat(minutes(failing(kept, 21, 40, 2))).hasSize(10).endsWith(21);
  }

  @Test
  void whatIsRemovedDoesNotComeBackFromACopyEvenIfTheClockIsBehind() {
    KeptOutput copy = failing(NONE, 1, 3, 1);
    KeptOutput removed = copy.cleared(START);
    assertThat(removed.merge(copy).entries()).isEmpty();
    assertThat(copy.merge(removed).entries()).isEmpty();
    assertThat(removed.lacksOutputOf(failure(2, 1))).isFalse();
    assertThat(minutes(failing(removed, 4, 4, 1).merge(copy))).containsExactly(4);
  }

  @Test
  void copiesBecomeEqualInWhateverOrderTheyMeet() {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      List<KeptOutput> copies = new ArrayList<>();
      for (int copy = 0; copy < 5; copy++) {
        int from = random.nextInt(40);
        copies.add(
            failing(NONE, from, from + random.nextInt(15), 1)
                .withoutEntriesUntil(START.plusSeconds(60L * random.nextInt(-30, 20))));
      }
      KeptOutput all = copies.stream().reduce(NONE, KeptOutput::merge);
      Collections.shuffle(copies, random);
      assertThat(copies.stream().reduce(NONE, KeptOutput::merge)).as("seed " + seed).isEqualTo(all);
      assertThat(copies).as("seed " + seed).allMatch(copy -> copy.merge(all).equals(all));
    }
  }
}
