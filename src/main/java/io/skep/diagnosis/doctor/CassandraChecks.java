package io.skep.diagnosis.doctor;

import io.skep.journal.SwarmJournal;
import io.skep.journal.cassandra.CassandraJournal;
import io.skep.journal.cassandra.ClusterRisk;
import io.skep.journal.cassandra.ClusterRiskMonitor;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports risks of the Cassandra journal in {@code docker info} and {@code skep doctor}. */
public final class CassandraChecks {
  private static final String NAME = "cassandra";

  private CassandraChecks() {}

  /** Adds the risks that were last seen to a node's other warnings; does not block. */
  public static List<String> warnings(Optional<SwarmJournal> journal, List<String> others) {
    Stream<String> risks =
        journal.flatMap(CassandraChecks::riskMonitor).stream()
            .flatMap(monitor -> monitor.knownRisks().stream())
            .map(ClusterRisk::message);
    return Stream.concat(others.stream(), risks).toList();
  }

  /** Queries the Cassandra cluster; returns no checks for the built-in journal. */
  static List<Check> of(SwarmJournal journal) {
    return riskMonitor(journal).map(monitor -> of(monitor.check())).orElse(List.of());
  }

  private static List<Check> of(Optional<List<ClusterRisk>> risks) {
    if (risks.isEmpty()) {
      return List.of(Check.warning(NAME, "Not checked: Cassandra does not answer this manager."));
    }
    return risks.get().isEmpty()
        ? List.of(Check.ok(NAME, "all nodes answer, and sync writes before they acknowledge them"))
        : risks.get().stream().map(risk -> Check.warning(NAME, risk.message())).toList();
  }

  private static Optional<ClusterRiskMonitor> riskMonitor(SwarmJournal journal) {
    return Optional.of(journal)
        .filter(CassandraJournal.class::isInstance)
        .map(cassandra -> ((CassandraJournal) cassandra).riskMonitor());
  }
}
