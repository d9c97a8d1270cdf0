package io.skep.audit.trail;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import io.skep.journal.cassandra.CassandraSessions;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the audit trail's Cassandra keyspace from a script that operators can also run. */
final class TrailSchema {
  private static final Logger LOG = LoggerFactory.getLogger(TrailSchema.class);
  private static final String SCRIPT = "/io/skep/audit/trail/trail.cql";

  /** Matches the optional tables, whose partitions grow without limit. */
  private static final Pattern WIDE_TABLE = Pattern.compile("\\.audit_(by_\\w+|progress) \\(");

  private TrailSchema() {}

  static List<String> statements(AuditTrailConfig config) {
    String keyspace = config.cassandra().keyspace();
    return CassandraSessions.statements(config.cassandra(), SCRIPT).stream()
        .filter(statement -> config.wideTables() || !WIDE_TABLE.matcher(statement).find())
        .map(statement -> statement.replace(" ON skep_trail.", " ON " + keyspace + "."))
        .toList();
  }

  /** Creates the missing tables and indexes; blocks. Skips an index that Cassandra rejects. */
  static void create(CqlSession session, AuditTrailConfig config) {
    // Otherwise the driver would reload the whole schema after each statement.
    session.setSchemaMetadataEnabled(false);
    for (String statement : statements(config)) {
      try {
        session.execute(SimpleStatement.newInstance(statement).setIdempotent(false));
      } catch (QueryValidationException refusal) {
        if (!statement.startsWith("CREATE INDEX")) {
          throw refusal;
        }
        LOG.warn("Cassandra refuses \"{}\": {}", statement, refusal.getMessage());
      }
    }
    session.setSchemaMetadataEnabled(null);
  }
}
