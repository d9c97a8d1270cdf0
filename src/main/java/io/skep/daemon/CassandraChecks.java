package io.skep.daemon;

import io.skep.daemon.Doctor.Check;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.daemon.swarm.SwarmNode;
import io.skep.journal.cassandra.CassandraJournal;
import io.skep.journal.cassandra.ClusterRisk;
import io.skep.journal.cassandra.ClusterWatch;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows the risks of the journal's Cassandra in {@code docker info} and {@code skep doctor}. */
final class CassandraChecks {
  private static final String NAME = "cassandra";

  private CassandraChecks() {}

  /** Adds the risks that were last seen to a node's other warnings; does not block. */
  static List<String> warnings(SwarmHost host, List<String> others) {
    Stream<String> risks =
        watch(host).stream().flatMap(watch -> watch.known().stream()).map(ClusterRisk::words);
    return Stream.concat(others.stream(), risks).toList();
  }

  /** Asks the cluster; there are no checks on a worker or with the built-in journal. */
  static List<Check> of(SwarmHost host) {
    return watch(host).map(watch -> of(watch.look())).orElse(List.of());
  }

  private static List<Check> of(Optional<List<ClusterRisk>> risks) {
    if (risks.isEmpty()) {
      return List.of(Check.warning(NAME, "Not checked: Cassandra does not answer this manager."));
    }
    return risks.get().isEmpty()
        ? List.of(Check.ok(NAME, "all nodes answer, and sync writes before they acknowledge them"))
        : risks.get().stream().map(risk -> Check.warning(NAME, risk.words())).toList();
  }

  private static Optional<ClusterWatch> watch(SwarmHost host) {
    return host.membership()
        .flatMap(SwarmNode::manager)
        .map(manager -> manager.system().journal())
        .filter(CassandraJournal.class::isInstance)
        .map(journal -> ((CassandraJournal) journal).cluster());
  }
}
