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
  private static final String SWARM = "skep";
  private static final int EXPECTED_TERM = 6;

  private final CqlSession session;
  private final PreparedStatement newest;
  private final PreparedStatement since;
  private final PreparedStatement take;
  private final PreparedStatement record;

  TermTable(CqlSession session, String keyspace) {
    var table = keyspace + ".skep_terms";
    var columns =
        "SELECT open_term, opener, raft_group, raft_term, key_check, term, first_index FROM "
            + table;
    this.session = session;
    this.newest = session.prepare(columns + " WHERE swarm = ? LIMIT 1");
    this.since = session.prepare(columns + " WHERE swarm = ? AND term > ?");
    this.take =
        session.prepare(
            "UPDATE "
                + table
                + " SET open_term = ?, opener = ?, raft_group = ?, raft_term = ?, key_check = ?"
                + " WHERE swarm = ?"
                + " IF open_term = ?");
    this.record =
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
   * @param election the election that this process won
   * @param keyCheck a constant text encrypted with the swarm's key
   * @param recorded the newest term with a recorded start, 0 for none
   */
  record Open(
      long term,
      Optional<UUID> opener,
      Election election,
      Optional<byte[]> keyCheck,
      long recorded) {
    static final Open NOBODY = new Open(0, Optional.empty(), Election.NONE, Optional.empty(), 0);

    boolean isOf(long wanted, UUID process) {
      return term == wanted && opener.filter(process::equals).isPresent();
    }
  }

  /** Reads the current state with a quorum. */
  Open open() {
    return open(DefaultConsistencyLevel.QUORUM);
  }

  /** Reads the current state with serial consistency, which completes a pending compare-and-set. */
  Open agreed() {
    return open(DefaultConsistencyLevel.SERIAL);
  }

  private Open open(ConsistencyLevel level) {
    var row = session.execute(newest.bind(SWARM).setConsistencyLevel(level)).one();
    return row == null
        ? Open.NOBODY
        : new Open(
            row.getLong("open_term"),
            Optional.ofNullable(row.getUuid("opener")),
            new Election(
                Objects.requireNonNullElse(row.getString("raft_group"), ""),
                row.getLong("raft_term")),
            bytes(row.getByteBuffer("key_check")),
            row.getLong("term"));
  }

  /** Returns the given history plus all newer terms that have a recorded start. */
  TermHistory since(TermHistory known) {
    var more = known;
    for (var row : session.execute(since.bind(SWARM, known.newest()))) {
      if (!row.isNull("first_index")) {
        more = more.with(row.getLong("term"), row.getLong("first_index"));
      }
    }
    return more;
  }

  /** Tries to claim a new term with compare-and-set; returns whether this call succeeded. */
  boolean take(Open before, long term, UUID opener, Election election, byte[] keyCheck) {
    var bound =
        take.bind(term, opener, election.group(), election.term(), ByteBuffer.wrap(keyCheck), SWARM)
            .setIdempotent(false);
    return wasApplied(
        session
            .execute(
                before.equals(Open.NOBODY)
                    ? bound.setToNull(EXPECTED_TERM)
                    : bound.setLong(EXPECTED_TERM, before.term()))
            .one());
  }

  /**
   * Records the index at which a term starts. It never changes once it is recorded.
   *
   * @return false if another manager has taken over since
   */
  boolean record(long term, long firstIndex, String node, Instant now) {
    return record(term, firstIndex, node, now, term);
  }

  /** Records the start of an earlier term; returns false if {@code openTerm} is no longer open. */
  boolean record(long term, long firstIndex, String node, Instant openedAt, long openTerm) {
    var bound = record.bind(firstIndex, node, openedAt, SWARM, term, openTerm);
    var row = session.execute(bound.setIdempotent(false)).one();
    return wasApplied(row)
        || (row != null && has(row, "open_term", openTerm) && has(row, "first_index", firstIndex));
  }

  /** Whether the response to a rejected compare-and-set has this value in the column. */
  private static boolean has(Row answer, String column, long value) {
    return answer.getColumnDefinitions().contains(column)
        && !answer.isNull(column)
        && answer.getLong(column) == value;
  }

  private static boolean wasApplied(@Nullable Row row) {
    return row != null && row.getBoolean("[applied]");
  }

  private static Optional<byte[]> bytes(@Nullable ByteBuffer buffer) {
    return buffer == null ? Optional.empty() : Optional.of(ByteUtils.getArray(buffer));
  }
}
