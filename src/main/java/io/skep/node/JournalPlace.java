package io.skep.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.files.AtomicFile;
import io.skep.files.Directories;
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
public final class JournalPlace {
  /** The file in the swarm's directory that records which journal the swarm uses. */
  private static final String KEPT = "journal.place";

  /** The location of the built-in journal, which is on the managers' own disks. */
  public static final String RAFT = "raft";

  private static final String CASSANDRA = "cassandra, keyspace ";

  private static final Logger LOG = LoggerFactory.getLogger(JournalPlace.class);

  private JournalPlace() {}

  /** The configuration for the actor system. Workers have no journal. */
  public static Config config(SwarmState state, Path swarm, Config all) {
    if (!state.isManager()) {
      return all;
    }
    Config raft =
        ConfigFactory.parseMap(
                Map.of(
                    "skep.raft-journal.dir",
                    folder(swarm).toString(),
                    "skep.raft-journal.node",
                    state.nodeId().value(),
                    "pekko.persistence.journal.plugin",
                    "skep.raft-journal",
                    "pekko.persistence.snapshot-store.plugin",
                    "skep.raft-snapshots"))
            .withFallback(all);
    return isInCassandra(all) ? CassandraConfig.over(bootstrap(swarm).withFallback(raft)) : raft;
  }

  /** Allows an empty Cassandra keyspace only while the swarm is being created or joined. */
  private static Config bootstrap(Path swarm) {
    return ConfigFactory.parseMap(
        Map.of(CassandraConfig.JOURNAL + ".may-found", !SwarmState.isIn(swarm)));
  }

  /** Returns the location that the settings select, as text that is equal on all managers. */
  public static String place(Config all) {
    return isInCassandra(all) ? CASSANDRA + CassandraConfig.of(all).keyspace() : RAFT;
  }

  /** Whether a location is a Cassandra keyspace. */
  public static boolean isCassandra(String place) {
    return place.startsWith(CASSANDRA);
  }

  /** The same configuration with Cassandra as the journal. */
  public static Config inCassandra(Config all) {
    return ConfigFactory.parseMap(Map.of("skep.journal", "cassandra")).withFallback(all);
  }

  /** Returns the location recorded in a swarm's directory; {@link #RAFT} if there is none. */
  public static String recorded(Path swarm) throws IOException {
    Path kept = swarm.resolve(KEPT);
    return Files.exists(kept)
        ? new String(Files.readAllBytes(kept), StandardCharsets.UTF_8).strip()
        : RAFT;
  }

  /** Records the location in a swarm's directory. */
  public static void record(Path swarm, String place) throws IOException {
    AtomicFile.replace(
        swarm.resolve(KEPT), (place + "\n").getBytes(StandardCharsets.UTF_8), AtomicFile.PRIVATE);
  }

  /**
   * Throws if the settings select another journal than the swarm uses, because this manager would
   * then have its own, separate state.
   */
  public static void requireSame(String swarms, Config all) {
    if (!swarms.equals(place(all))) {
      throw new StartupException(
          "the journal of this swarm is "
              + swarms
              + "; the settings of this node name "
              + place(all)
              + " (expected: the same on all managers; 'skep journal copy' moves the events)");
    }
  }

  /** Compares the settings with the recorded location, or records it if there is none. */
  private static void requireSame(Path swarm, Config all) throws IOException {
    Path kept = swarm.resolve(KEPT);
    String recorded = recorded(swarm);
    if (!Files.exists(kept)) {
      record(swarm, place(all));
    } else if (recorded.equals(RAFT) || isCassandra(recorded)) {
      requireSame(recorded, all);
    } else if (!isInCassandra(all) && !Files.exists(folder(swarm).resolve("cassandra-tail"))) {
      LOG.warn("{} was damaged; written again, as this manager has never used Cassandra", kept);
      record(swarm, RAFT);
    } else {
      throw new StartupException(
          "%s is damaged. Check that the settings select the journal of this swarm (they name %s), delete the file, and start the daemon."
              .formatted(kept, place(all)));
    }
  }

  /** Whether the settings select Cassandra. */
  public static boolean isInCassandra(Config all) {
    return all.getString("skep.journal").equalsIgnoreCase(JournalKind.CASSANDRA.name());
  }

  public static Path folder(Path swarm) {
    return swarm.resolve("journal");
  }

  /**
   * Deletes the journal and its recorded location on a node that is not a manager, because the
   * swarm may use another journal by the time the node is promoted.
   */
  public static void delete(Path swarm) throws IOException {
    Directories.delete(folder(swarm));
    Files.deleteIfExists(swarm.resolve(KEPT));
  }

  /** The work directory of a journal copy, backup or restore; an interruption leaves it behind. */
  public static Path unfinished(Path swarm) {
    return swarm.resolve("journal.copy");
  }

  /** Records the location at the first start, and checks it at every later start. */
  public static void keepPlace(Path swarm, Config all) {
    try {
      requireSame(swarm, all);
      Directories.delete(unfinished(swarm));
    } catch (IOException e) {
      throw new StartupException(swarm.resolve(KEPT) + ": " + e, e);
    }
  }
}
