package io.skep.multijvm;

import io.skep.journal.cassandra.CassandraCluster;
import io.skep.journal.cassandra.CassandraServer;
import java.util.List;

/** Faults of a swarm whose events are in a cluster of three or more Cassandra nodes. */
final class Replicas {

  /** Longer than writes are held, and than the managers keep a silent connection. */
  private static final int OUT_MILLIS = 12_000;

  private static final int DEPOSED_MILLIS = 5_000;

  private Replicas() {}

  static boolean areThere(Swarm swarm) {
    return swarm.cluster().filter(cluster -> cluster.nodes().size() >= 3).isPresent();
  }

  static void oneDies(Round round) {
    round.any(nodes(round)).kill();
    round.lasts(OUT_MILLIS);
  }

  static void oneFreezes(Round round) {
    round.any(nodes(round)).pause();
    round.lasts(OUT_MILLIS);
  }

  /** At first the managers still reach it, so it accepts requests that it cannot execute. */
  static void oneIsCutOff(Round round) {
    int count = nodes(round).size();
    int node = round.random().nextInt(count);
    for (int other = 1; other < count; other++) {
      round
          .swarm()
          .lan()
          .cut(CassandraCluster.name(node), CassandraCluster.name((node + other) % count));
    }
    round.lasts(OUT_MILLIS / 2);
    round.swarm().lan().isolate(CassandraCluster.name(node));
    round.lasts(OUT_MILLIS);
  }

  static void twoAreDown(Round round) {
    List<CassandraServer> nodes = nodes(round);
    int first = round.random().nextInt(nodes.size());
    nodes.get(first).kill();
    nodes.get((first + 1) % nodes.size()).pause();
    round.lasts(OUT_MILLIS);
  }

  /**
   * One leader loses the other managers but keeps Cassandra, so it writes on. The next one loses
   * all, so what it was sending arrives after its successor has taken over.
   */
  static void leadersAreDeposed(Round round) {
    Swarm swarm = round.swarm();
    Member first = swarm.leader();
    List<Member> others = swarm.managers().stream().filter(each -> !each.equals(first)).toList();
    depose(round, first, () -> others.forEach(each -> swarm.lan().cut(first.name(), each.name())));
    Member second = swarm.leader();
    depose(round, second, () -> swarm.lan().isolate(second.name()));
  }

  private static void depose(Round round, Member leader, Runnable cut) {
    round.cutOff(
        List.of(leader),
        () -> {
          cut.run();
          round.lasts(DEPOSED_MILLIS);
          round.swarm().lan().heal();
        });
    round.lasts(DEPOSED_MILLIS);
  }

  private static List<CassandraServer> nodes(Round round) {
    return round.swarm().cluster().orElseThrow().nodes();
  }
}
