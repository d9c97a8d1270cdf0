package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.WriteFailureException;
import io.skep.journal.WriteTooLargeException;
import io.skep.raft.GroupConfig;
import java.util.List;

/**
 * Checks whether Cassandra accepts a large write, before any row of it is sent. A write that failed
 * halfway would leave rows at indexes that the next write reuses.
 *
 * <p>Cassandra's limit is a server setting that the journal's role may not be allowed to read, so
 * this class writes a short-lived dummy row of the same size. Used by the journal's thread.
 */
final class SizeCheck {
  /** The same limit as in the Raft journal, so that events can be copied there. */
  private static final long MAX_WRITE_BYTES = GroupConfig.MAX_ENTRY_BYTES - 4_096;

  /** An upper bound on the bytes of a row besides {@link LogRow#size}. */
  private static final int ROW_OVERHEAD_BYTES = 200;

  private final LogTable log;

  /** Starts above the maximum size of a multi-write batch, so that only single writes can fail. */
  private long maxAcceptedBytes = 768 << 10;

  SizeCheck(LogTable log) {
    this.log = log;
  }

  /** Throws {@link WriteTooLargeException} if the rows cannot be stored. */
  void requireFits(List<LogRow> rows) {
    long bytes = rows.stream().mapToLong(row -> row.size() + ROW_OVERHEAD_BYTES).sum();
    if (bytes <= maxAcceptedBytes) {
      return;
    }
    if (bytes > MAX_WRITE_BYTES) {
      throw new WriteTooLargeException(bytes, MAX_WRITE_BYTES);
    }
    try {
      log.probeSize((int) bytes);
    } catch (QueryValidationException | WriteFailureException e) {
      log.probeSize(0); // fails too if the size is not the reason
      throw new WriteTooLargeException(
          bytes,
          "less than Cassandra's max_mutation_size, which is half of its commitlog_segment_size by default");
    }
    maxAcceptedBytes = bytes;
  }
}
