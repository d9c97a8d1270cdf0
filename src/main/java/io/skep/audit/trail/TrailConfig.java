package io.skep.audit.trail;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.skep.journal.cassandra.CassandraConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the audit trail in Cassandra, documented under {@code skep.trail} in {@code
 * reference.conf}.
 *
 * @param cassandra how to connect, with the keyspace of the trail
 * @param ttl how old rows become before Cassandra removes them; empty for no limit
 * @param wideTables whether to write the tables whose partitions grow without limit
 */
public record TrailConfig(CassandraConfig cassandra, Optional<Duration> ttl, boolean wideTables) {
  /** The highest TTL that Cassandra accepts. */
  static final Duration LONGEST = Duration.ofDays(20 * 365);

  public TrailConfig {
    if (ttl.filter(age -> age.toSeconds() < 1 || age.compareTo(LONGEST) > 0).isPresent()) {
      throw new IllegalArgumentException(
          "ttl: %s (expected: off, or 1s to %dd)".formatted(ttl.get(), LONGEST.toDays()));
    }
  }

  /** Reads the settings from the complete configuration; empty if the trail is off. */
  public static Optional<TrailConfig> of(Config all) {
    Config own = all.getConfig("skep.trail");
    if (!own.getBoolean("enabled")) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new TrailConfig(
              CassandraConfig.of(all).patient().in(own.getString("keyspace")),
              ttl(own),
              own.getBoolean("wide-tables")));
    } catch (IllegalArgumentException e) {
      throw new ConfigException.BadValue(
          all.getValue("skep.trail").origin(), "skep.trail", e.getMessage(), e);
    }
  }

  private static Optional<Duration> ttl(Config own) {
    String text = own.getString("ttl");
    return text.equals("off") || text.equals("false")
        ? Optional.empty()
        : Optional.of(own.getDuration("ttl"));
  }
}
