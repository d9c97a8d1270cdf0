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
 * @param contactPoints host and port of some Cassandra nodes
 * @param datacenter the local datacenter, whose nodes are contacted
 * @param keyspace the keyspace with the tables; each swarm needs its own
 * @param createSchema whether to create a missing keyspace and missing tables
 * @param replicationFactor the number of replicas in the datacenter, for a new keyspace
 * @param requireSync whether to refuse a cluster that acknowledges writes before they are on disk
 * @param credentialsFile the file with user name and password; if empty, they come from the
 *     environment
 * @param tls the TLS settings; empty if TLS is off
 * @param requestTimeout the time limit for a request to Cassandra
 * @param poll the interval at which followers check for new events
 * @param holdFor how long writes are held while Cassandra does not respond, before they are refused
 * @param waitingBytes the maximum size of all waiting writes, in bytes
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
    Duration poll,
    Duration holdFor,
    long waitingBytes) {
  /** The plugin id of the journal. */
  public static final String JOURNAL = "skep.cassandra-journal";

  /** The path of pekko-persistence-cassandra's settings for this journal. */
  static final String PLUGIN = "skep.cassandra-plugin";

  /** The plugin id of the snapshot store. */
  public static final String SNAPSHOTS = PLUGIN + ".snapshot";

  private static final int PATIENCE = 15;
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
    positive("replication-factor", replicationFactor);
    positive("request-timeout", requestTimeout.toMillis());
    positive("poll", poll.toMillis());
    positive("hold-for", holdFor.toMillis());
    positive("waiting-bytes", waitingBytes);
  }

  /** Reads the settings from {@code skep.cassandra} in the complete configuration. */
  public static CassandraConfig of(Config all) {
    var own = all.getConfig("skep.cassandra");
    try {
      return new CassandraConfig(
          own.getStringList("contact-points"),
          own.getString("datacenter"),
          own.getString("keyspace"),
          own.getBoolean("create-schema"),
          own.getInt("replication-factor"),
          own.getBoolean("require-sync"),
          path(own, "credentials-file"),
          TlsFiles.of(own.getConfig("tls")),
          own.getDuration("request-timeout"),
          own.getDuration("poll"),
          own.getDuration("hold-for"),
          own.getBytes("waiting-bytes"));
    } catch (IllegalArgumentException e) {
      throw new ConfigException.BadValue(
          all.getValue("skep.cassandra").origin(), "skep.cassandra", e.getMessage(), e);
    }
  }

  /**
   * Adds the settings that an actor system needs for this journal to a complete configuration: the
   * ids of the journal and snapshot store plugins, and the settings of pekko-persistence-cassandra.
   */
  public static Config over(Config all) {
    var keyspace = of(all).keyspace();
    Map<String, Object> settings = new HashMap<>();
    settings.put("pekko.persistence.journal.plugin", JOURNAL);
    settings.put("pekko.persistence.snapshot-store.plugin", SNAPSHOTS);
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
        .withFallback(all.getConfig("pekko.persistence.cassandra").atPath(PLUGIN))
        .withFallback(all);
  }

  /** Returns a copy with a much longer request timeout, for work that no client is waiting for. */
  public CassandraConfig patient() {
    return with(keyspace, requestTimeout.multipliedBy(PATIENCE));
  }

  /** Throws {@link IllegalArgumentException} if the keyspace name is invalid. */
  public CassandraConfig in(String other) {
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
        poll,
        holdFor,
        waitingBytes);
  }

  /** Cassandra's addresses, for messages. */
  public String place() {
    return "Cassandra at " + String.join(", ", contactPoints);
  }

  private static Optional<Path> path(Config own, String key) {
    var text = own.getString(key);
    return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text));
  }

  private static void positive(String key, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(key + ": " + value + " (expected: >= 1)");
    }
  }
}
