package io.skep.protocol;

import java.time.Instant;

/** A chunk of a task's output: a line with its newline, or arbitrary bytes with a TTY. */
public record LogLine(Stream stream, Instant time, byte[] data) {
  private static final long FIRST_SECOND = Instant.parse("0000-01-01T00:00:00Z").getEpochSecond();
  private static final long LAST_SECOND = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

  /** Whether the epoch second fits RFC 3339, whose years have four digits. */
  public static boolean isValidTime(long seconds) {
    return seconds >= FIRST_SECOND && seconds <= LAST_SECOND;
  }

  public enum Stream {
    STDOUT,
    STDERR
  }

  @Override
  @SuppressWarnings("ArrayRecordComponent")
  public byte[] data() {
    return data;
  }
}
