package io.skep.multijvm;

import io.skep.journal.cassandra.CassandraCluster.Access;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures the writes of a swarm on the built-in journal, on one Cassandra node and on three, one
 * after the other. All sync to the same disk.
 *
 * <p>Needs root. Run it with {@code ./skep bench-cassandra [MANAGERS [NODES...]]} on an idle
 * machine; 0 nodes stands for the built-in journal.
 */
public final class CassandraBench {
  private static final int WARM_UP_SECONDS = 100;
  private static final int SECONDS = 4;
  private static final int TIMES = 3;

  private CassandraBench() {}

  /** Prints a table, which takes some eight minutes. */
  public static void main(String[] arguments) {
    System.setProperty("skep.state-megabytes", "0");
    System.setProperty("skep.test.cassandra-tier", "4");
    int[] numbers = Stream.of(arguments).mapToInt(Integer::parseInt).toArray();
    int managers = numbers.length == 0 ? 1 : numbers[0];
    int[] journals =
        numbers.length < 2 ? new int[] {0, 1, 3} : Arrays.copyOfRange(numbers, 1, numbers.length);
    System.out.println(
        "| Journal | Clients | Writes per second | Ratio to the first | Median, ms | 99th percentile, ms | CPU time per write, ms: leader | Cassandra |");
    System.out.println("|---|---|---|---|---|---|---|---|");
    Map<Integer, Double> first = new HashMap<>();
    for (int nodes : journals) {
      try (Swarm swarm =
          nodes == 0
              ? Swarm.start(Member.Kind.SKEP, managers, 0)
              : Swarm.onCassandraCluster(nodes, Access.OPEN, managers, 0)) {
        Writes.measure(swarm, swarm.leader(), 32, WARM_UP_SECONDS);
        for (int clients : new int[] {1, 32}) {
          row(swarm, nodes, clients, first);
        }
      }
    }
    System.exit(0);
  }

  private static void row(Swarm swarm, int nodes, int clients, Map<Integer, Double> first) {
    Member leader = swarm.leader();
    ProcessHandle daemon = leader.process().orElseThrow();
    double daemonBefore = Footprint.cpuSeconds(daemon);
    double cassandraBefore = cassandraSeconds();
    List<Writes> all =
        Stream.generate(() -> Writes.measure(swarm, leader, clients, SECONDS))
            .limit(TIMES)
            .sorted(Comparator.comparingDouble(Writes::perSecond))
            .toList();
    double thousands = all.stream().mapToInt(each -> each.millis().seconds().length).sum() / 1e3;
    Writes median = all.get(TIMES / 2);
    first.putIfAbsent(clients, median.perSecond());
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %,.0f (%,.0f to %,.0f) | %.2f | %.1f | %.0f | %.2f | %.2f |%n",
        nodes == 0 ? "built-in" : "Cassandra, " + nodes + (nodes == 1 ? " node" : " nodes"),
        clients,
        median.perSecond(),
        all.getFirst().perSecond(),
        all.getLast().perSecond(),
        median.perSecond() / first.get(clients),
        median.millis().percentile(0.5),
        median.millis().percentile(0.99),
        (Footprint.cpuSeconds(daemon) - daemonBefore) / thousands,
        (cassandraSeconds() - cassandraBefore) / thousands);
  }

  private static double cassandraSeconds() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .mapToDouble(Footprint::cpuSeconds)
        .sum();
  }
}
