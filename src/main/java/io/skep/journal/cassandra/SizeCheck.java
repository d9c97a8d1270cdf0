package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.WriteFailureException;
import io.skep.journal.WriteTooLargeException;
import io.skep.raft.GroupConfig;
import java.util.List;

/**
 * Finds out whether Cassandra takes a large write, before any row of it is sent. A write that
 * failed halfway would leave rows whose indexes the next one uses again.
 *
 * <p>Cassandra's limit is a setting of its servers that a role may not be allowed to read. So this
 * writes a row of the same size that expires at once. Used by the journal's thread.
 */
final class SizeCheck {
  /** The same as in the built-in journal, so that events can be copied there. */
  private static final long LARGEST = GroupConfig.LARGEST_ENTRY - 4_096;

  /** An upper bound of what a row takes besides {@link LogRow#size}, in bytes. */
  private static final int OVERHEAD = 200;

  private final LogTable log;

  /** Starts above the size of a batch of several writes, which thus never fails here. */
  private long accepted = 768 << 10;

  SizeCheck(LogTable log) {
    this.log = log;
  }

  /** Throws {@link WriteTooLargeException} if the rows cannot be stored. */
  void require(List<LogRow> rows) {
    long bytes = rows.stream().mapToLong(row -> row.size() + OVERHEAD).sum();
    if (bytes <= accepted) {
      return;
    }
    if (bytes > LARGEST) {
      throw new WriteTooLargeException(bytes, LARGEST);
    }
    try {
      log.probe((int) bytes);
    } catch (QueryValidationException | WriteFailureException e) {
      log.probe(0); // fails too if the size is not the reason
      throw new WriteTooLargeException(
          bytes,
          "less than Cassandra's max_mutation_size, which is half of its commitlog_segment_size by default");
    }
    accepted = bytes;
  }
}
