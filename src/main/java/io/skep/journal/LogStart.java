package io.skep.journal;

import java.time.Instant;

/**
 * Where the gapless part of the event log starts: at the last event that was moved to an archive.
 * Before it, the log retains only individual events.
 *
 * @param index that event's index; 0 if nothing is archived
 * @param writtenAt when that event was written, in milliseconds since 1970
 */
public record LogStart(long index, long writtenAt) {
  public static final LogStart NONE = new LogStart(0, 0);

  /** The Pekko persistence ID of the {@link #placeholder} event. */
  public static final String PLACEHOLDER_ID = "skep|start";

  /** Returns what readers get instead of the archived event; its payload is this record. */
  public StoredEvent placeholder() {
    return StoredEvent.of(index, 0, Instant.ofEpochMilli(writtenAt), PLACEHOLDER_ID, 0, this);
  }
}
