package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager remembers how long the log was, whatever has happened to its copy of the rows. */
final class LocalTailTest {
  @TempDir Path folder;
  private Instant now = Instant.now();

  @Test
  void aRowThatACrashHasTornIsLeftOut() throws IOException {
    try (var tail = open(1 << 20)) {
      tail.add(List.of(row(1), row(2)));
      tail.add(List.of(row(2), row(3)));
    }
    var file = files().rowFiles().getFirst();
    assertThat(RowFile.read(file)).extracting(LogRow::index).containsExactly(1L, 2L, 3L);
    byte[] whole = Files.readAllBytes(file);
    for (int length = whole.length / 3 * 2; length < whole.length; length++) {
      Files.write(file, Arrays.copyOf(whole, length));
      assertThat(files().lastSeen()).isEqualTo(new LogRowPosition(2, 7));
    }
    Files.write(file, Arrays.copyOf(whole, whole.length + 4_096));
    assertThat(files().lastSeen()).isEqualTo(new LogRowPosition(3, 7));
  }

  @Test
  void oldRowsAreDeletedButTheLengthIsKept() throws IOException {
    try (var tail = open(1 << 20)) {
      tail.add(List.of(row(1), row(2)));
      now = now.plus(Duration.ofDays(1));
      tail.syncAndTrim();
    }
    assertThat(files().rowFiles()).isEmpty();
    assertThat(files().lastSeen()).isEqualTo(new LogRowPosition(2, 7));
  }

  @Test
  void theNewestRowsAreKeptUpToTheSize() throws IOException {
    try (var tail = open(8_000)) {
      for (long index = 1; index <= 100; index++) {
        tail.add(List.of(row(index)));
      }
      tail.syncAndTrim();
    }
    var kept = new ArrayList<LogRow>();
    for (var file : files().rowFiles()) {
      kept.addAll(RowFile.read(file));
    }
    assertThat(kept).hasSizeBetween(22, 30);
    assertThat(kept.getFirst().index()).isEqualTo(101 - kept.size());
  }

  private TailFiles files() {
    return TailFiles.inJournal(folder);
  }

  private LocalTail open(long bytes) throws IOException {
    return new LocalTail(files(), new LocalTail.Limits(bytes, Duration.ofHours(1)), () -> now);
  }

  private static LogRow row(long index) {
    return new LogRow(
        index, 7, 0, 0, "e", index, "w", "", new EncryptedBlob(1, "m", new byte[300]));
  }
}
