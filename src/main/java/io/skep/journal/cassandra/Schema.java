package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Creates a keyspace and its tables, with the script that operators can also run by hand. */
final class Schema {
  static final String JOURNAL_SCRIPT = "/io/skep/journal/cassandra/schema.cql";

  private Schema() {}

  /** Returns the statements of the script in this resource, adapted to this configuration. */
  static List<String> statements(CassandraConfig config, String script) {
    var text =
        read(script)
            .replaceAll("(?m)^\\s*--.*$", "")
            .replaceAll("(?<=TABLE IF NOT EXISTS )\\w+", config.keyspace())
            .replaceAll("(?<=KEYSPACE IF NOT EXISTS )\\w+", config.keyspace())
            .replace(
                "'datacenter1': 3", "'" + config.datacenter() + "': " + config.replicationFactor());
    return Stream.of(text.split(";"))
        .map(String::strip)
        .filter(statement -> !statement.isEmpty())
        .toList();
  }

  /** Creates what is missing. The statements run one after the other, as Cassandra requires. */
  static CompletionStage<Void> create(CqlSession session, CassandraConfig config, String script) {
    // Otherwise the driver would reload the whole schema after each statement.
    session.setSchemaMetadataEnabled(false);
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (var statement : statements(config, script)) {
      done =
          done.thenCompose(before -> session.executeAsync(withLongTimeout(statement)))
              .thenAccept(result -> {});
    }
    return done.whenComplete((result, error) -> session.setSchemaMetadataEnabled(null));
  }

  /** Extends the timeout, since creating a table takes longer than other requests. */
  private static SimpleStatement withLongTimeout(String statement) {
    return SimpleStatement.newInstance(statement).setTimeout(Duration.ofSeconds(30));
  }

  private static String read(String script) {
    try (var in = Schema.class.getResourceAsStream(script)) {
      if (in == null) {
        throw new IllegalStateException(script + " is missing from the program");
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
