package io.skep.audit.history;

import java.time.Instant;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Some consecutive revisions of a service.
 *
 * @param lines the oldest first; their specs are read as the stream is consumed
 * @param next the first revision of the page, if there are earlier ones
 */
public record RevisionPage(Stream<Line> lines, OptionalLong next) {
  /**
   * A revision, or a series of runs or of scalings.
   *
   * @param revision the last one of a series
   * @param before the last revision before the line that is kept; null if there is none
   * @param series null if the line has one revision
   */
  public record Line(Revision revision, @Nullable Revision before, @Nullable Series series) {}

  /**
   * The beginning of a series.
   *
   * @param first the number of its first revision, which the retention may have removed
   * @param begun when that was created; null if it is not known any more
   */
  public record Series(long first, @Nullable Instant begun) {}
}
