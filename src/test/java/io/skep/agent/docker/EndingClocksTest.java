package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.Ending;
import io.skep.testbed.JsonServer;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * After the clock was set back past the engine's start, every container counted as stopped with the
 * engine, so jobs that had succeeded ran again. It is now 12:00, and the container ended at 11:59.
 */
final class EndingClocksTest {
  private static final String CONTAINER =
      """
      {"Id":"c","State":{"StartedAt":"2026-01-01T12:20:00Z","FinishedAt":"2026-01-01T11:59:00Z"}}
      """;

  @ParameterizedTest
  @CsvSource({
    // the engine's start, the container's events, other events, live restore, expected
    "12:10:00, start die, 0, false, ITSELF",
    "12:10:00, die, 255, false, ITSELF",
    "12:10:00, '', 256, false, ITSELF",
    "12:10:00, start kill die stop, 0, false, STOPPED",
    "11:59:30, start die, 0, false, ITSELF",
    "11:00:00, start kill die start die, 0, false, ITSELF",
    "11:59:30, '', 256, false, ENGINE_STOPPED",
    "11:59:30, die, 0, false, ENGINE_STOPPED",
    "11:00:00, '', 3, false, ENGINE_STOPPED",
    "12:10:00, '', 0, false, ENGINE_STOPPED",
    "11:00:00, '', 3, true, ITSELF"
  })
  void anEndIsClassifiedWhateverTheClockShows(
      String started, String actions, int others, boolean liveRestore, String expected)
      throws IOException {
    try (JsonServer server = new JsonServer();
        EngineApi api = new EngineApi(URI.create(server.url().replace("http", "tcp")))) {
      server.answer("/version", "{'ApiVersion':'1.47'}");
      server.answer("/info", "{'LiveRestoreEnabled':" + liveRestore + "}");
      server.answer("/networks/bridge", "{'Created':'2026-01-01T" + started + "Z'}");
      server.answer(
          "/events",
          event("other", "start").repeat(others)
              + Stream.of(actions.split(" "))
                  .map(action -> action.isEmpty() ? " " : event("c", action))
                  .collect(Collectors.joining()));
      ExitCauseDetector endings =
          new ExitCauseDetector(api, InstantSource.fixed(Instant.parse("2026-01-01T12:00:00Z")));
      assertThat(
              endings
                  .detect(EngineApi.JSON.readTree(CONTAINER))
                  .map(Ending::kind)
                  .map(Enum::name)
                  .orElse("ITSELF"))
          .isEqualTo(expected);
    }
  }

  private static String event(String container, String action) {
    return "{'Action':'%s','Actor':{'ID':'%s','Attributes':{%s}}}\n"
        .formatted(action, container, action.equals("kill") ? "'signal':'15'" : "");
  }
}
