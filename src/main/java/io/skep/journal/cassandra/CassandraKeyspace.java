package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.typesafe.config.Config;
import io.skep.journal.PayloadCipher;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Opens the keyspace of a swarm without a manager, to copy or repair its events. The session ends
 * when the result is closed. Methods throw {@link CopyFailedException} if Cassandra cannot be
 * reached, or the keyspace is another swarm's, which its encryption key reveals.
 */
public final class CassandraKeyspace {
  private static final String PARTITION_SIZE =
      "pekko.persistence.cassandra.journal.target-partition-size";

  private final CassandraConfig config;
  private final KeyCheck keyCheck; // recognizes a text encrypted with the swarm's key
  private final CqlSession session;
  private final long partitionSize;

  private CassandraKeyspace(
      CassandraConfig config, KeyCheck keyCheck, CqlSession session, long partitionSize) {
    this.config = config;
    this.keyCheck = keyCheck;
    this.session = session;
    this.partitionSize = partitionSize;
  }

  /** Opens the keyspace for reading its events; fails if it is empty. */
  public static EventSource source(Config rootConfig, PayloadCipher cipher) {
    return open(rootConfig, cipher, false, CassandraKeyspace::source);
  }

  /**
   * Opens the keyspace as the target of a new or resumed copy; fails if it has a swarm's events.
   * Creates missing tables if the configuration permits.
   */
  public static EventTarget target(Config rootConfig, PayloadCipher cipher) {
    return open(rootConfig, cipher, true, CassandraKeyspace::target);
  }

  public static JournalRepair repair(Config rootConfig, PayloadCipher cipher, Path journalDir) {
    return open(
        rootConfig,
        cipher,
        false,
        keyspace -> keyspace.repair(cipher, TailFiles.inJournal(journalDir)));
  }

  private static <T> T open(
      Config rootConfig,
      PayloadCipher cipher,
      boolean isNewSwarm,
      Function<CassandraKeyspace, T> use) {
    var config = CassandraConfig.of(rootConfig).withLongTimeout();
    CqlSession session;
    try {
      session = CassandraSessions.connect(config, isNewSwarm).toCompletableFuture().join();
    } catch (IOException | CompletionException | DriverException e) {
      throw new CopyFailedException(config.description() + ": " + CassandraSessions.rootMessage(e));
    }
    try {
      return use.apply(
          new CassandraKeyspace(
              config, new KeyCheck(cipher), session, rootConfig.getLong(PARTITION_SIZE)));
    } catch (DriverException e) {
      session.close();
      throw new CopyFailedException(config.description() + ": " + CassandraSessions.rootMessage(e));
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
  }

  private EventSource source() {
    var tables = Tables.prepare(session, config.keyspace(), partitionSize);
    var currentTerm = tables.terms().readOpenTermSerial();
    if (currentTerm.term() == 0) {
      throw new CopyFailedException("keyspace " + config.keyspace() + " has no events");
    }
    requireOwnSwarm(currentTerm);
    return new CassandraEventSource(tables, session::close);
  }

  private JournalRepair repair(PayloadCipher cipher, TailFiles localLogTail) {
    var tables = Tables.prepare(session, config.keyspace(), partitionSize);
    var currentTerm = tables.terms().readOpenTermSerial();
    if (currentTerm.keyCheck().isPresent()) {
      requireOwnSwarm(currentTerm);
    }
    return new JournalRepair(
        tables, new KeyspaceScans(session, config.keyspace()), cipher, localLogTail);
  }

  private void requireOwnSwarm(TermTable.OpenTerm currentTerm) {
    if (currentTerm.keyCheck().filter(keyCheck::matches).isEmpty()) {
      throw new CopyFailedException(
          "keyspace " + config.keyspace() + " belongs to another swarm (expected: this one's)");
    }
  }

  private EventTarget target() {
    return CassandraEventTarget.reserve(
        Tables.prepare(session, config.keyspace(), partitionSize),
        config.keyspace(),
        keyCheck,
        session::close);
  }
}
