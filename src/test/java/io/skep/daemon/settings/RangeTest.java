package io.skep.daemon.settings;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.daemon.DaemonMain;
import io.skep.releases.Kept;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A manager starts with the most extreme values that {@code skep config check} accepts. */
@Tag("integration")
final class RangeTest {
  private static final Config DEFAULTS = ConfigFactory.defaultReference().withOnlyPath("skep");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"least", "most"})
  void aManagerStartsAtTheEndOfEveryRange(String end) throws IOException {
    List<String> lines =
        DEFAULTS.entrySet().stream().map(Map.Entry::getKey).flatMap(key -> line(key, end)).toList();
    Path file = Files.write(folder.resolve("skep.conf"), lines);
    LocalDaemon.run(DaemonMain.commandLine(), "config", "check", file.toString()).orThrow();
    Path data = Kept.all().findFirst().orElseThrow().data(folder);
    try (LocalDaemon daemon = new LocalDaemon(data, lines.toArray(String[]::new))) {
      await()
          .untilAsserted(
              () ->
                  assertThat(daemon.skep("api", "GET", "/skep/v1/metrics").out())
                      .contains("skep_services 2.0"));
    }
  }

  private static Stream<String> line(String key, String end) {
    String unit =
        switch (ValueKind.of(key, DEFAULTS.getValue(key))) {
          case DURATION -> "ms";
          case SIZE -> "B";
          case COUNT, ON_OFF, LIST, TEXT -> "";
        };
    return Range.of(key).stream()
        .map(range -> key + " = " + (end.equals("least") ? range.min() : range.max()) + unit);
  }
}
