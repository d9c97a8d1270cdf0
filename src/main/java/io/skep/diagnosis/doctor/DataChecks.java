package io.skep.diagnosis.doctor;

import io.skep.diagnosis.verdict.DataFault;
import io.skep.model.spec.BackupLabels;
import io.skep.orchestrator.data.DataRisks;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.VolumeBackups;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The {@code skep doctor} checks of local volumes: faults, data loss risks, backups. */
final class DataChecks {
  private static final int MAX_NAMES = 20;

  private DataChecks() {}

  static List<Check> of(SwarmView view) {
    List<Check> checks = new ArrayList<>();
    List<String> names = view.serviceNames().keySet().stream().sorted().toList();
    names.stream()
        .flatMap(name -> DataFault.of(view, name).stream().limit(1)) // each service's worst fault
        .limit(MAX_NAMES)
        .forEach(
            fault ->
                checks.add(
                    Check.warning(
                        "data",
                        "%s. See \"skep why %s\"."
                            .formatted(fault.reason(), fault.slotUse().service()))));
    // Services whose only replica may be rescheduled to a node that lacks its volume.
    List<String> atRisk =
        names.stream()
            .filter(
                name ->
                    DataRisks.wouldStartEmpty(
                        view, new LocalData(view).service(name).orElseThrow().spec()))
            .toList();
    if (!atRisk.isEmpty()) {
      checks.add(
          Check.warning(
              "data",
              DataRisks.emptyStartWarning(
                  view, (atRisk.size() > 1 ? "Each of " : "") + String.join(", ", atRisk))));
    }
    LocalData data = new LocalData(view);
    List<String> withoutBackup =
        data.all().stream()
            .filter(new VolumeBackups(data)::lacksBackup)
            .map(record -> record.name() + " on " + record.host().hostname())
            .toList();
    if (!withoutBackup.isEmpty()) {
      checks.add(
          Check.warning(
              "data",
              "No job backs up volume %s%s. Add one with the label %s."
                  .formatted(
                      withoutBackup.stream().limit(MAX_NAMES).collect(Collectors.joining(", ")),
                      withoutBackup.size() > MAX_NAMES
                          ? " and " + (withoutBackup.size() - MAX_NAMES) + " more"
                          : "",
                      BackupLabels.BACKUP)));
    }
    return checks;
  }
}
