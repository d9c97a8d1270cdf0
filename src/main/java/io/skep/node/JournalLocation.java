package io.skep.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.external.files.AtomicFile;
import io.skep.external.files.Directories;
import io.skep.journal.cassandra.CassandraConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The location of a manager's event journal: the built-in Raft journal or a Cassandra keyspace. It
 * is recorded in the swarm's directory, so that settings that select another one are refused.
 */
public final class JournalLocation {
  private static final String LOCATION_FILE = "journal.place";

  /** The location of the built-in journal, which is on the managers' own disks. */
  public static final String RAFT = "raft";

  private static final String CASSANDRA_PREFIX = "cassandra, keyspace ";
  private static final Logger LOG = LoggerFactory.getLogger(JournalLocation.class);

  private JournalLocation() {}

  /** Adds the journal's settings to the configuration, except on a worker, which has no journal. */
  public static Config actorSystemConfig(SwarmState state, Path swarmDir, Config config) {
    if (!state.isManager()) {
      return config;
    }
    Config raft =
        ConfigFactory.parseMap(
                Map.of(
                    "skep.raft-journal.dir",
                    journalDir(swarmDir).toString(),
                    "skep.raft-journal.node",
                    state.nodeId().value(),
                    "pekko.persistence.journal.plugin",
                    "skep.raft-journal",
                    "pekko.persistence.snapshot-store.plugin",
                    "skep.raft-snapshots"))
            .withFallback(config);
    return selectsCassandra(config)
        ? CassandraConfig.withPluginSettings(bootstrapConfig(swarmDir).withFallback(raft))
        : raft;
  }

  /** Only a swarm that is being created or joined may use an empty keyspace ("may-found"). */
  private static Config bootstrapConfig(Path swarmDir) {
    return ConfigFactory.parseMap(
        Map.of(CassandraConfig.JOURNAL_PLUGIN_ID + ".may-found", !SwarmState.existsIn(swarmDir)));
  }

  /** Returns the location that the settings select, as text that is equal on all managers. */
  public static String configured(Config config) {
    return selectsCassandra(config)
        ? CASSANDRA_PREFIX + CassandraConfig.of(config).keyspace()
        : RAFT;
  }

  public static boolean isCassandra(String location) {
    return location.startsWith(CASSANDRA_PREFIX);
  }

  public static Config withCassandra(Config config) {
    return ConfigFactory.parseMap(Map.of("skep.journal", "cassandra")).withFallback(config);
  }

  public static String recorded(Path swarmDir) throws IOException {
    Path file = swarmDir.resolve(LOCATION_FILE);
    return Files.exists(file)
        ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip()
        : RAFT;
  }

  public static void record(Path swarmDir, String location) throws IOException {
    AtomicFile.replace(
        swarmDir.resolve(LOCATION_FILE),
        (location + "\n").getBytes(StandardCharsets.UTF_8),
        AtomicFile.PRIVATE);
  }

  /**
   * Throws if the settings select another journal than the swarm uses, because this manager would
   * then have its own, separate state.
   */
  public static void requireSame(String swarmLocation, Config config) {
    if (!swarmLocation.equals(configured(config))) {
      throw new StartupException(
          "the journal of this swarm is "
              + swarmLocation
              + "; the settings of this node name "
              + configured(config)
              + " (expected: the same on all managers; 'skep journal copy' moves the events)");
    }
  }

  /** Compares the settings with the recorded location, or records it if there is none. */
  private static void requireSame(Path swarmDir, Config config) throws IOException {
    Path file = swarmDir.resolve(LOCATION_FILE);
    String recorded = recorded(swarmDir);
    if (!Files.exists(file)) {
      record(swarmDir, configured(config));
    } else if (recorded.equals(RAFT) || isCassandra(recorded)) {
      requireSame(recorded, config);
    } else if (!selectsCassandra(config)
        // A manager that has used Cassandra has this local copy of the newest events.
        && !Files.exists(journalDir(swarmDir).resolve("cassandra-tail"))) {
      LOG.warn("{} was damaged; written again, as this manager has never used Cassandra", file);
      record(swarmDir, RAFT);
    } else {
      throw new StartupException(
          "%s is damaged. Check that the settings select the journal of this swarm (they name %s), delete the file, and start the daemon."
              .formatted(file, configured(config)));
    }
  }

  public static boolean selectsCassandra(Config config) {
    return config.getString("skep.journal").equalsIgnoreCase(JournalKind.CASSANDRA.name());
  }

  public static Path journalDir(Path swarmDir) {
    return swarmDir.resolve("journal");
  }

  /**
   * Deletes the journal and its recorded location on a node that is not a manager, because the
   * swarm may use another journal by the time the node is promoted.
   */
  public static void delete(Path swarmDir) throws IOException {
    Directories.delete(journalDir(swarmDir));
    Files.deleteIfExists(swarmDir.resolve(LOCATION_FILE));
  }

  /** The work directory of a journal copy, backup or restore; an interruption leaves it behind. */
  public static Path workDir(Path swarmDir) {
    return swarmDir.resolve("journal.copy");
  }

  /** Records the location at the first start, and checks it at every later start. */
  public static void recordOrCheck(Path swarmDir, Config config) {
    try {
      requireSame(swarmDir, config);
      Directories.delete(workDir(swarmDir));
    } catch (IOException e) {
      throw new StartupException(swarmDir.resolve(LOCATION_FILE) + ": " + e, e);
    }
  }
}
