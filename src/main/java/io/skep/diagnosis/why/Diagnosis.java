package io.skep.diagnosis.why;

import io.skep.audit.history.CauseReport;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.state.LoggedEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An answer of {@code skep why}, which explains how an object came to be in its state.
 *
 * @param chain the causing events that the client may see; not empty
 * @param health null for a removed object, or for a kind without a health verdict
 * @param nextCommands suggested commands with comments; diagnostic ones first, the remedy last
 */
public record Diagnosis(
    CauseReport report,
    List<LoggedEvent> chain,
    @Nullable HealthVerdict health,
    List<String> nextCommands) {
  Diagnosis withSummary(String state, String reason) {
    return new Diagnosis(
        new CauseReport(report.subject(), state, reason, report.causes()),
        chain,
        health,
        nextCommands);
  }

  Diagnosis withHealth(HealthVerdict verdict) {
    return new Diagnosis(report, chain, verdict, nextCommands);
  }

  Diagnosis withCommands(List<String> commands) {
    return new Diagnosis(report, chain, health, commands);
  }
}
