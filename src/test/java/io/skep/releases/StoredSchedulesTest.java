package io.skep.releases;

import static io.skep.releases.ScheduleRecorder.MONDAYS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A schedule keeps the meaning that it had in the release that wrote it. */
@Tag("integration")
@Tag("gate")
final class StoredSchedulesTest {
  private static final String BOTH = "is due only on days that match both";
  private static final String EITHER = "is due on its days of the month and also on its weekdays";

  @TempDir Path folder;

  @Test
  void eachKeepsItsMeaningThroughUpdatesRollbacksAndRestarts() throws IOException {
    Path data = Kept.unpack(Kept.ALL.resolve("schedules.tar.gz"), folder);
    try (EmptyEngine engine = new EmptyEngine()) {
      try (LocalDaemon daemon = new LocalDaemon(data, engine.address())) {
        requireMeanings(daemon);
        assertThat(update(daemon, "second", MONDAYS, "")).contains(BOTH, "which stored it");
        assertThat(update(daemon, "third", MONDAYS, "")).contains(EITHER);
        assertThat(update(daemon, "second", "0 0 10 1-7 * MON", "")).contains(EITHER);
        update(daemon, "second", MONDAYS, "&rollback=previous");
        assertThat(
                daemon
                    .post("/services/create", ScheduleRecorder.spec("new", MONDAYS, "a"))
                    .toString())
            .contains(EITHER, "unlike Skep 0.2.0");
      }
      try (LocalDaemon daemon = new LocalDaemon(data, engine.address())) {
        requireMeanings(daemon);
        daemon.skep("api", "DELETE", "/services/second").orThrow();
        assertThat(daemon.skep("undo", "--yes", removal(daemon)).orThrow())
            .contains("service second: schedule '%s' %s".formatted(MONDAYS, EITHER));
      }
    }
  }

  private static String removal(LocalDaemon daemon) {
    Stream<String> requests = daemon.skep("undo").orThrow().lines();
    return requests.filter(line -> line.contains("remove")).findFirst().orElseThrow().split(" ")[0];
  }

  private static void requireMeanings(LocalDaemon daemon) {
    ZonedDateTime next = nextRun(daemon, "second");
    assertThat(next.getDayOfWeek()).isEqualTo(DayOfWeek.MONDAY);
    assertThat(next.getDayOfMonth()).isLessThanOrEqualTo(7);
    assertThat(doctor(daemon))
        .contains(
            "Job second: schedule '%s' %s".formatted(MONDAYS, BOTH),
            "Job steps: schedule '0 9 */10 * MON' " + EITHER,
            "Job unfinished: schedule '%s' %s".formatted(MONDAYS, EITHER),
            "Job third: schedule '%s' %s".formatted(MONDAYS, EITHER));
  }

  private static String doctor(LocalDaemon daemon) {
    return daemon.skep("doctor").out().replaceAll("\\s+", " ");
  }

  private static ZonedDateTime nextRun(LocalDaemon daemon, String job) {
    JsonNode schedule = daemon.get("/skep/v1/tasks/" + job + "/explain").path("schedule");
    return Instant.parse(schedule.path("nextRun").asText()).atZone(ZoneOffset.UTC);
  }

  /** Changes the image too, and returns the answer with its warnings. */
  private static String update(LocalDaemon daemon, String job, String cron, String query) {
    long version = daemon.get("/services/" + job).at("/Version/Index").asLong();
    return daemon
        .post(
            "/services/" + job + "/update?version=" + version + query,
            ScheduleRecorder.spec(job, cron, "a:1"))
        .toString();
  }
}
