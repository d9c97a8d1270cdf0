package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A keyspace that a test changes behind the backs of its managers. */
public final class TestKeyspace implements AutoCloseable {
  final CassandraServer server = CassandraServer.shared();
  final String name = CassandraSettings.keyspace();
  private @Nullable CqlSession session;

  /** The settings of a daemon whose events are here. */
  public String lines() {
    return CassandraSettings.lines(server, name);
  }

  /** The highest index that has a row. */
  public long highest() {
    return tables().log().highestIndex(0);
  }

  Config settings() {
    return CassandraSettings.own(server, name).withFallback(ConfigFactory.load());
  }

  /** Executes a statement in which {@code ks} stands for the keyspace. */
  public List<Row> run(String statement, Object... values) {
    return session()
        .execute(SimpleStatement.newInstance(statement.replace("ks.", name + "."), values))
        .all();
  }

  Tables tables() {
    return Tables.prepare(session(), name, 500_000);
  }

  /** The same, but the number of rows in each answer with events is added to a list. */
  Tables tables(List<Integer> answers) {
    InvocationHandler counting =
        (proxy, method, arguments) -> {
          Object result = method.invoke(session(), arguments);
          if (result instanceof ResultSet rows && rows.getColumnDefinitions().size() > 2) {
            answers.add(rows.getAvailableWithoutFetching());
          }
          return result;
        };
    Class<?>[] types = {CqlSession.class};
    return Tables.prepare(
        (CqlSession) Proxy.newProxyInstance(getClass().getClassLoader(), types, counting),
        name,
        500_000);
  }

  /** Removes a range of the log, as if it had never been written. */
  public void loseLog(long from, long to) {
    for (long bucket = from / LogTable.BUCKET_SIZE; bucket <= to / LogTable.BUCKET_SIZE; bucket++) {
      run(
          "DELETE FROM ks.skep_log WHERE bucket = ? AND log_index >= ? AND log_index <= ?",
          bucket,
          from,
          to);
    }
  }

  /** Removes the events of an entity from a sequence number on, but not from the log. */
  void loseOfEntity(String entity, long from) {
    run(
        "DELETE FROM ks.messages WHERE persistence_id = ? AND partition_nr = 0 AND sequence_nr >= ?",
        entity,
        from);
  }

  private CqlSession session() {
    if (session == null) {
      try {
        session =
            CassandraSessions.connect(CassandraConfig.of(settings()).withLongTimeout(), true)
                .toCompletableFuture()
                .join();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return session;
  }

  @Override
  public void close() {
    if (session != null) {
      session.closeAsync();
    }
  }
}
