package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import io.skep.journal.cassandra.CassandraCluster;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * All Cassandra nodes lose power before they have synced the last seconds. The operator then
 * follows docs/cassandra.md, and no acknowledged write may be missing.
 */
final class LostTail {
  private static final int UNSYNCED_MILLIS = 3_000;

  private LostTail() {}

  static void strike(Round round) {
    Swarm swarm = round.swarm();
    CassandraCluster cluster = swarm.cluster().orElseThrow();
    cluster.markSynced();
    round.lasts(UNSYNCED_MILLIS);
    cluster.loseUnsyncedTail();
    for (Member manager : swarm.managers()) {
      await(manager.name() + " to name the loss")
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
    Ran ran = Ran.of(manager.host().inside(command));
    System.out.println("repair on " + manager.name() + ": " + ran.out() + ran.err());
    return ran;
  }
}
