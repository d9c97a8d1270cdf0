package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DefaultConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code skep_terms}, which records the current leader's ("open") term and the log index
 * at which each term starts. It is only written with compare-and-set. Calls block and throw the
 * driver's exceptions; after one, the table must be read to learn whether the write took effect.
 */
final class TermTable {
  private static final String PARTITION_KEY = "skep";
  private static final int EXPECTED_TERM_BIND_INDEX = 6;

  private final CqlSession session;
  private final PreparedStatement selectNewest;
  private final PreparedStatement selectNewer;
  private final PreparedStatement updateOpenTerm;
  private final PreparedStatement updateStart;

  TermTable(CqlSession session, String keyspace) {
    var table = keyspace + ".skep_terms";
    var columns =
        "SELECT open_term, opener, raft_group, raft_term, key_check, term, first_index FROM "
            + table;
    this.session = session;
    this.selectNewest = session.prepare(columns + " WHERE swarm = ? LIMIT 1");
    this.selectNewer = session.prepare(columns + " WHERE swarm = ? AND term > ?");
    this.updateOpenTerm =
        session.prepare(
            "UPDATE "
                + table
                + " SET open_term = ?, opener = ?, raft_group = ?, raft_term = ?, key_check = ?"
                + " WHERE swarm = ?"
                + " IF open_term = ?");
    this.updateStart =
        session.prepare(
            "UPDATE "
                + table
                + " SET first_index = ?, node = ?, opened_at = ? WHERE swarm = ? AND term = ?"
                + " IF open_term = ? AND first_index = null");
  }

  /**
   * The current term, and the manager that may write to the log in it.
   *
   * @param term the newest term, 0 before the first
   * @param opener the process that claimed the term
   * @param election the Raft election that this process won; Raft numbers its terms separately
   * @param keyCheck a constant text encrypted with the swarm's key, to detect a wrong key
   * @param newestRecordedTerm the newest term with a recorded start, 0 for none
   */
  record OpenTerm(
      long term,
      Optional<UUID> opener,
      Election election,
      Optional<byte[]> keyCheck,
      long newestRecordedTerm) {
    static final OpenTerm NONE =
        new OpenTerm(0, Optional.empty(), Election.NONE, Optional.empty(), 0);

    boolean isHeldBy(long expectedTerm, UUID processId) {
      return term == expectedTerm && opener.filter(processId::equals).isPresent();
    }
  }

  OpenTerm readOpenTerm() {
    return readOpenTerm(DefaultConsistencyLevel.QUORUM);
  }

  /** Reads with serial consistency, which first completes any pending compare-and-set. */
  OpenTerm readOpenTermSerial() {
    return readOpenTerm(DefaultConsistencyLevel.SERIAL);
  }

  private OpenTerm readOpenTerm(ConsistencyLevel level) {
    var row = session.execute(selectNewest.bind(PARTITION_KEY).setConsistencyLevel(level)).one();
    return row == null
        ? OpenTerm.NONE
        : new OpenTerm(
            row.getLong("open_term"),
            Optional.ofNullable(row.getUuid("opener")),
            new Election(
                Objects.requireNonNullElse(row.getString("raft_group"), ""),
                row.getLong("raft_term")),
            bytes(row.getByteBuffer("key_check")),
            row.getLong("term"));
  }

  /** Returns the given history plus all newer terms that have a recorded start. */
  TermHistory readHistory(TermHistory known) {
    var history = known;
    for (var row : session.execute(selectNewer.bind(PARTITION_KEY, known.newestTerm()))) {
      if (!row.isNull("first_index")) {
        history = history.with(row.getLong("term"), row.getLong("first_index"));
      }
    }
    return history;
  }

  /** Tries to claim a new term with compare-and-set; returns whether this call succeeded. */
  boolean claim(OpenTerm expected, long term, UUID opener, Election election, byte[] keyCheck) {
    var bound =
        updateOpenTerm
            .bind(
                term,
                opener,
                election.group(),
                election.term(),
                ByteBuffer.wrap(keyCheck),
                PARTITION_KEY)
            .setIdempotent(false);
    return wasApplied(
        session
            .execute(
                expected.equals(OpenTerm.NONE)
                    ? bound.setToNull(EXPECTED_TERM_BIND_INDEX)
                    : bound.setLong(EXPECTED_TERM_BIND_INDEX, expected.term()))
            .one());
  }

  /** Records a term's first index, which is then final. False if another manager has taken over. */
  boolean recordStart(long term, long firstIndex, String node, Instant now) {
    return recordStart(term, firstIndex, node, now, term);
  }

  /** Records the start of an earlier term; returns false if {@code openTerm} is no longer open. */
  boolean recordStart(long term, long firstIndex, String node, Instant openedAt, long openTerm) {
    var bound = updateStart.bind(firstIndex, node, openedAt, PARTITION_KEY, term, openTerm);
    var row = session.execute(bound.setIdempotent(false)).one();
    return wasApplied(row)
        || (row != null
            && hasValue(row, "open_term", openTerm)
            && hasValue(row, "first_index", firstIndex));
  }

  private static boolean hasValue(Row response, String column, long value) {
    return response.getColumnDefinitions().contains(column)
        && !response.isNull(column)
        && response.getLong(column) == value;
  }

  private static boolean wasApplied(@Nullable Row row) {
    return row != null && row.getBoolean("[applied]");
  }

  private static Optional<byte[]> bytes(@Nullable ByteBuffer buffer) {
    return buffer == null ? Optional.empty() : Optional.of(ByteUtils.getArray(buffer));
  }
}
