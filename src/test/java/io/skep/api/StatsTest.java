package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.audit.AuditSource;
import io.skep.api.audit.StatsRoutes;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.audit.history.EventHistory;
import io.skep.cli.Main;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.model.Cause;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import io.skep.testdata.FinishedLog;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The statistics are read from the log for whole weeks. */
final class StatsTest extends ApiBench {
  private static final Cause COMMAND = Cause.command("r1", "test");

  private final MemoryLog log = new MemoryLog();
  private volatile AuditSource audit =
      new AuditSource(new EventHistory(log), log.view(), log::lastIndex);

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    new StatsRoutes(world, () -> Optional.of(audit)).addTo(routes);
  }

  /** The log has one event each second, on Thursday, 2026-01-01. */
  @BeforeEach
  void aServiceThatNeverRan() {
    log.write("service|s1", new ServiceCreated(Specs.service("web", 1)), COMMAND);
    log.write("service|s2", new ServiceCreated(Specs.service("db", 1)), COMMAND);
    log.write("service|s2", new ServiceRemoved(), COMMAND);
    log.write("service|s1", new ServiceRemoved(), COMMAND);
  }

  @Test
  void aWeekIsShownWholeWhateverDayIsAskedFor() throws IOException {
    String web =
        """
        {"service":"web","week":"2026-W01","wantedSeconds":3.0,"availableSeconds":0.0,\
        "completeSeconds":0.0,"availability":0.0,"completeness":0.0,"restarts":0,"updates":0,\
        "failedUpdates":0,"recoveries":0}\
        """;
    String period =
        "{\"from\":\"2025-12-29T00:00:00Z\",\"to\":\"2026-01-05T00:00:00Z\",\"weeks\":[";
    assertThat(stats("service=web&since=2025-12-30T10:00:00Z&until=2025-12-30T12:00:00Z"))
        .isEqualTo(period + web + "]}");
    assertThat(stats("since=2026-01-03T10:00:00%2B02:00&until=2026-01-04T12:00:00Z"))
        .startsWith(period + "{\"service\":\"db\"")
        .endsWith("," + web + "]}");
  }

  @Test
  void otherWeeksHaveNothing() throws IOException {
    assertThat(stats("since=2026-01-05T00:00:00Z&until=2026-01-05T00:00:00Z"))
        .endsWith("\"to\":\"2026-01-12T00:00:00Z\",\"weeks\":[]}");
    assertThat(stats("until=2025-12-01T00:00:00Z"))
        .isEqualTo(
            "{\"from\":\"2025-11-10T00:00:00Z\",\"to\":\"2025-12-08T00:00:00Z\",\"weeks\":[]}");
  }

  @Test
  void aPeriodThatMakesNoSenseIsRefused() throws IOException {
    assertThat(stats("since=2026-01-05T00:00:00Z&until=2026-01-01T00:00:00Z"))
        .contains("since: 2026-01-05T00:00:00Z (expected: a time before 2026-01-01T00:00:00Z)");
    assertThat(stats("since=soon")).contains("since: 'soon' (expected: the index of");
  }

  @Test
  void aWeekWithTheHorizonCountsFromThere() throws IOException {
    retainFrom(3);

    assertThat(stats("since=2026-01-01T00:00:00Z&until=2026-01-01T00:00:00Z"))
        .startsWith(
            """
            {"from":"2026-01-01T00:00:03Z","to":"2026-01-05T00:00:00Z",\
            "horizon":"2026-01-01T00:00:03Z","weeks":[\
            {"service":"web","week":"2026-W01","wantedSeconds":1.0,\
            """)
        .doesNotContain("db");
    Ran ran = command("2026-01-01T00:00:00Z");
    assertThat(ran.out()).contains("web", "2026-W01");
    assertThat(ran.err()).startsWith("The retention has removed the history before ");
  }

  @Test
  void weeksBeforeTheHorizonAreNotKnown() throws IOException {
    retainFrom(3);

    assertThat(stats("until=2025-12-01T00:00:00Z"))
        .isEqualTo(
            """
            {"from":"2025-12-08T00:00:00Z","to":"2025-12-08T00:00:00Z",\
            "horizon":"2026-01-01T00:00:03Z","weeks":[]}\
            """);
    assertThat(command("2025-12-01T00:00:00Z").out()).contains("nothing is known of that time");
  }

  private void retainFrom(int horizon) {
    FinishedLog left = FinishedLog.retained(audit.history().eventsAfter(0, 100), horizon);
    audit = new AuditSource(left.history(), left.view(), left::lastIndex);
  }

  private Ran command(String until) {
    return LocalDaemon.run(
        Main.commandLine(), "stats", "--until", until, "--host", facade.unix().toString());
  }

  private String stats(String query) throws IOException {
    return client.get("/skep/v1/stats?" + query).body().strip();
  }
}
