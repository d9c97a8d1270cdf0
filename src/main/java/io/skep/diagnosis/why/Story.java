package io.skep.diagnosis.why;

import io.skep.audit.history.CauseReport;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.state.LoggedEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An answer of {@code skep why}.
 *
 * @param chain the causing events that the client may see; not empty
 * @param health null for a removed object, or for a kind without a health verdict
 * @param next suggested commands with comments; diagnostic ones first, the remedy last
 */
public record Story(
    CauseReport report,
    List<LoggedEvent> chain,
    @Nullable HealthVerdict health,
    List<String> next) {
  Story saying(String state, String reason) {
    return new Story(
        new CauseReport(report.subject(), state, reason, report.because()), chain, health, next);
  }

  Story judged(HealthVerdict verdict) {
    return new Story(report, chain, verdict, next);
  }

  Story advising(List<String> commands) {
    return new Story(report, chain, health, commands);
  }
}
