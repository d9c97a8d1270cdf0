package io.skep.journal.cassandra;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of the Cassandra journal, documented under {@code skep.cassandra} in {@code
 * reference.conf}.
 *
 * @param datacenter the local datacenter, whose nodes are contacted
 * @param keyspace each swarm needs its own
 * @param replicationFactor the number of replicas in the datacenter, for a new keyspace
 * @param requireSync whether to refuse a cluster that acknowledges writes before they are on disk
 * @param credentialsFile the file with user name and password; if empty, they come from the
 *     environment
 * @param tls empty if TLS is off
 * @param pollInterval the interval at which followers check for new events
 * @param holdTimeout how long writes are held while Cassandra does not respond, before they are
 *     refused
 * @param maxQueuedBytes the maximum size of all waiting writes
 */
public record CassandraConfig(
    List<String> contactPoints,
    String datacenter,
    String keyspace,
    boolean createSchema,
    int replicationFactor,
    boolean requireSync,
    Optional<Path> credentialsFile,
    Optional<TlsFiles> tls,
    Duration requestTimeout,
    Duration pollInterval,
    Duration holdTimeout,
    long maxQueuedBytes) {
  public static final String JOURNAL_PLUGIN_ID = "skep.cassandra-journal";

  /** The path of pekko-persistence-cassandra's settings for this journal. */
  static final String PLUGIN = "skep.cassandra-plugin";

  public static final String SNAPSHOT_PLUGIN_ID = PLUGIN + ".snapshot";

  private static final int LONG_TIMEOUT_FACTOR = 15;
  private static final Pattern KEYSPACE = Pattern.compile("[a-z][a-z0-9_]{0,47}");

  public CassandraConfig {
    contactPoints = List.copyOf(contactPoints);
    if (contactPoints.isEmpty()) {
      throw new IllegalArgumentException("contact-points: none (expected: at least one HOST:PORT)");
    }
    if (datacenter.isBlank()) {
      throw new IllegalArgumentException("datacenter: blank (expected: Cassandra's name for it)");
    }
    if (!KEYSPACE.matcher(keyspace).matches()) {
      throw new IllegalArgumentException(
          "keyspace: " + keyspace + " (expected: a lower-case letter, then letters, digits or _)");
    }
    requirePositive("replication-factor", replicationFactor);
    requirePositive("request-timeout", requestTimeout.toMillis());
    requirePositive("poll", pollInterval.toMillis());
    requirePositive("hold-for", holdTimeout.toMillis());
    requirePositive("waiting-bytes", maxQueuedBytes);
  }

  public static CassandraConfig of(Config root) {
    var section = root.getConfig("skep.cassandra");
    try {
      return new CassandraConfig(
          section.getStringList("contact-points"),
          section.getString("datacenter"),
          section.getString("keyspace"),
          section.getBoolean("create-schema"),
          section.getInt("replication-factor"),
          section.getBoolean("require-sync"),
          path(section, "credentials-file"),
          TlsFiles.of(section.getConfig("tls")),
          section.getDuration("request-timeout"),
          section.getDuration("poll"),
          section.getDuration("hold-for"),
          section.getBytes("waiting-bytes"));
    } catch (IllegalArgumentException e) {
      throw new ConfigException.BadValue(
          root.getValue("skep.cassandra").origin(), "skep.cassandra", e.getMessage(), e);
    }
  }

  /** Adds the settings of the journal's Pekko plugins to a complete configuration. */
  public static Config withPluginSettings(Config root) {
    var keyspace = of(root).keyspace();
    Map<String, Object> settings = new HashMap<>();
    settings.put("pekko.persistence.journal.plugin", JOURNAL_PLUGIN_ID);
    settings.put("pekko.persistence.snapshot-store.plugin", SNAPSHOT_PLUGIN_ID);
    settings.put(PLUGIN + ".session-provider", CassandraSessions.class.getName());
    settings.put(PLUGIN + ".events-by-tag.enabled", false);
    settings.put(PLUGIN + ".snapshot.class", CassandraSnapshots.class.getName());
    for (var store : List.of("journal", "snapshot")) {
      settings.put(PLUGIN + '.' + store + ".keyspace", keyspace);
      settings.put(PLUGIN + '.' + store + ".keyspace-autocreate", false);
      settings.put(PLUGIN + '.' + store + ".tables-autocreate", false);
      // The journal retries and reports failures itself, so the circuit breaker must not open.
      settings.put(PLUGIN + '.' + store + ".circuit-breaker.max-failures", 1_000_000);
      settings.put(PLUGIN + '.' + store + ".circuit-breaker.call-timeout", "1 h");
      settings.put(PLUGIN + '.' + store + ".circuit-breaker.reset-timeout", "100 ms");
    }
    return ConfigFactory.parseMap(settings)
        .withFallback(root.getConfig("pekko.persistence.cassandra").atPath(PLUGIN))
        .withFallback(root);
  }

  /** Returns a copy with a much longer request timeout, for work that no client is waiting for. */
  public CassandraConfig withLongTimeout() {
    return with(keyspace, requestTimeout.multipliedBy(LONG_TIMEOUT_FACTOR));
  }

  /** Throws {@link IllegalArgumentException} if the keyspace name is invalid. */
  public CassandraConfig withKeyspace(String other) {
    return with(other, requestTimeout);
  }

  private CassandraConfig with(String otherKeyspace, Duration otherTimeout) {
    return new CassandraConfig(
        contactPoints,
        datacenter,
        otherKeyspace,
        createSchema,
        replicationFactor,
        requireSync,
        credentialsFile,
        tls,
        otherTimeout,
        pollInterval,
        holdTimeout,
        maxQueuedBytes);
  }

  public String description() {
    return "Cassandra at " + String.join(", ", contactPoints);
  }

  private static Optional<Path> path(Config section, String key) {
    var text = section.getString(key);
    return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text));
  }

  private static void requirePositive(String key, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(key + ": " + value + " (expected: >= 1)");
    }
  }
}
