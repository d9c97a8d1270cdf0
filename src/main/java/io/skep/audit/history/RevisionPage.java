package io.skep.audit.history;

import java.time.Instant;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A page of consecutive revisions of a service.
 *
 * @param entries oldest first; their specs are read as the stream is consumed
 * @param next the cursor for the next, older page: this page's first revision; empty at the end
 */
public record RevisionPage(Stream<Entry> entries, OptionalLong next) {
  /**
   * A single revision, or a collapsed series of scheduled runs or automatic scalings.
   *
   * @param revision for a series, its last revision
   * @param before the last retained revision before this line; null if there is none
   * @param series null for a single revision
   */
  public record Entry(Revision revision, @Nullable Revision before, @Nullable Series series) {}

  /** A series' first revision, which retention may have removed, and its time; null if unknown. */
  public record Series(long first, @Nullable Instant startedAt) {}
}
