package io.skep.journal;

import java.time.Instant;

/**
 * The last event that has moved to an archive. The log has no gaps after it, and only single events
 * before it.
 *
 * @param index 0 if the log is whole
 * @param writtenAt when that event was written, in milliseconds since 1970
 */
public record LogStart(long index, long writtenAt) {
  /** The start of a whole log. */
  public static final LogStart NONE = new LogStart(0, 0);

  /** The entity of {@link #standIn}. */
  public static final String PERSISTENCE_ID = "skep|start";

  /** Returns what a reader of the log gets in place of that event; this record is its payload. */
  public StoredEvent standIn() {
    return StoredEvent.of(index, 0, Instant.ofEpochMilli(writtenAt), PERSISTENCE_ID, 0, this);
  }
}
