package io.skep.cli.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SortedLinesTest {
  @Test
  void linesInSeveralFilesComeOutByTimeAndElseAsTheyCame() {
    Random random = new Random(1);
    List<LogLine> all =
        IntStream.range(0, 1_000)
            .mapToObj(
                i ->
                    new LogLine(
                        Instant.ofEpochSecond(5, random.nextInt(50)), "a.1", i % 2 == 0, "ü" + i))
            .toList();
    SortedLines lines = new SortedLines(7_000);
    all.forEach(lines::add);
    List<LogLine> sorted = new ArrayList<>();
    lines.drain(sorted::add);
    lines.drain(sorted::add);
    assertThat(sorted).isEqualTo(all.stream().sorted(Comparator.comparing(LogLine::time)).toList());
  }

  @Test
  void tooManyLinesAreRefusedWithTheRemedy() {
    SortedLines lines = new SortedLines(1);
    LogLine line = new LogLine(Instant.EPOCH, "a.1", false, "x");
    assertThatThrownBy(() -> IntStream.range(0, 600).forEach(_ -> lines.add(line)))
        .hasMessageContaining("--since or --tail");
    lines.drain(_ -> {});
  }
}
