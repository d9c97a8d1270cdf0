package io.skep.audit.trail;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.skep.journal.cassandra.CassandraConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the audit trail, a copy of the event log in Cassandra. They are documented under
 * {@code skep.trail} in {@code reference.conf}.
 *
 * @param ttl how old rows become before Cassandra removes them; empty for no limit
 * @param wideTables whether to write the tables whose partitions grow without limit
 */
public record AuditTrailConfig(
    CassandraConfig cassandra, Optional<Duration> ttl, boolean wideTables) {
  /** The highest TTL that Cassandra accepts. */
  static final Duration MAX_TTL = Duration.ofDays(20 * 365);

  public AuditTrailConfig {
    if (ttl.filter(age -> age.toSeconds() < 1 || age.compareTo(MAX_TTL) > 0).isPresent()) {
      throw new IllegalArgumentException(
          "ttl: %s (expected: off, or 1s to %dd)".formatted(ttl.get(), MAX_TTL.toDays()));
    }
  }

  /** Reads the settings from the complete configuration; empty if the trail is off. */
  public static Optional<AuditTrailConfig> of(Config config) {
    Config trail = config.getConfig("skep.trail");
    if (!trail.getBoolean("enabled")) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new AuditTrailConfig(
              CassandraConfig.of(config)
                  .withLongTimeout()
                  .withKeyspace(trail.getString("keyspace")),
              ttl(trail),
              trail.getBoolean("wide-tables")));
    } catch (IllegalArgumentException e) {
      throw new ConfigException.BadValue(
          config.getValue("skep.trail").origin(), "skep.trail", e.getMessage(), e);
    }
  }

  private static Optional<Duration> ttl(Config trail) {
    String text = trail.getString("ttl");
    return text.equals("off") || text.equals("false")
        ? Optional.empty()
        : Optional.of(trail.getDuration("ttl"));
  }
}
