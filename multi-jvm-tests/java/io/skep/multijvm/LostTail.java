package io.skep.multijvm;

import io.skep.journal.cassandra.CassandraCluster;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * All Cassandra nodes lose power before they have synced the last seconds. The operator then
 * follows docs/cassandra.md, and no acknowledged write may be missing.
 */
final class LostTail {
  private static final int UNSYNCED_MILLIS = 3_000;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private LostTail() {}

  static void strike(Round round) {
    Swarm swarm = round.swarm();
    CassandraCluster cluster = swarm.cluster().orElseThrow();
    cluster.markSynced();
    round.lasts(UNSYNCED_MILLIS);
    cluster.loseUnsyncedTail();
    for (Member manager : swarm.managers()) {
      Awaitility.await(manager.name() + " to name the loss")
          .atMost(LIMIT)
          .pollInterval(Duration.ofSeconds(1))
          .ignoreException(IOException.class)
          .until(() -> swarm.api(manager).get("/skep/v1/health").toString().contains("has lost"));
    }
    if (swarm.managers().stream()
        .noneMatch(manager -> repair(manager, swarm.keyspace()).exit() == 0)) {
      throw new IllegalStateException("no manager has put all events back");
    }
  }

  private static Ran repair(Member manager, String keyspace) {
    String config = manager.host().folder().resolve(keyspace + ".conf").toString();
    List<String> command =
        List.of(
            "env",
            "SKEP_NO_BUILD=1",
            Path.of("skep").toAbsolutePath().toString(),
            "journal",
            "repair",
            "--data-dir",
            manager.state().toString(),
            "--config",
            config);
    Ran ran = Ran.of(LIMIT, manager.host().inside(command));
    System.out.println("repair on " + manager.name() + ": " + ran.out() + ran.err());
    return ran;
  }
}
