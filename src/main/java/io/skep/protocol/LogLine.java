package io.skep.protocol;

import java.time.Instant;

/** A piece of a task's output: a line with its newline, or with a TTY some bytes. */
public record LogLine(Stream stream, Instant time, byte[] data) {
  private static final long FIRST_SECOND = Instant.parse("0000-01-01T00:00:00Z").getEpochSecond();
  private static final long LAST_SECOND = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

  /**
   * Whether a line can have this time, in seconds since 1970: RFC 3339 has years of four digits.
   */
  public static boolean isTime(long seconds) {
    return seconds >= FIRST_SECOND && seconds <= LAST_SECOND;
  }

  /** The output stream of the container. */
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
