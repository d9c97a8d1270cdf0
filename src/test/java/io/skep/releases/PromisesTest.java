package io.skep.releases;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.daemon.DaemonMain;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were written against a release keep working. A failure here is a break for users:
 * restore what is missing, and leave the recorded lists as they are.
 */
@Tag("integration")
@Tag("gate")
final class PromisesTest {
  @TempDir Path folder;

  static Stream<Kept> releases() {
    return Kept.all();
  }

  @Test
  void everyReleaseIsRecorded() throws IOException {
    assertThat(
            Files.readString(Path.of(".ci/tiers.sh"))
                .replaceAll("(?s).*\nreleases='(.*?)'.*", "$1")
                .split(" "))
        .containsExactlyInAnyOrderElementsOf(releases().map(Kept::commit).toList());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void commandsTakeTheirFlagsAndArguments(Kept release) throws Exception {
    Set<String> today = Flags.all();
    today.addAll(Declared.launcherFlags());
    assertThat(release.lines("flags.txt")).isNotEmpty().isSubsetOf(today);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void labelsKeepTheirNames(Kept release) throws IOException {
    assertThat(release.lines("labels.txt")).isNotEmpty().isSubsetOf(Declared.labels());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theSettingsFileIsValid(Kept release) {
    Ran check =
        LocalDaemon.run(
            DaemonMain.commandLine(), "config", "check", release.file("skep.conf").toString());
    assertThat(check.err()).isEmpty();
    assertThat(check.out()).contains("is valid").doesNotContain("io.skep");
  }

  /** The daemon runs with the release's settings file, which names classes that have moved. */
  @ParameterizedTest
  @MethodSource("releases")
  void routesFieldsAndMetricsAreServed(Kept release) throws IOException {
    List<String> metrics = release.lines("metrics.txt");
    try (EmptyEngine engine = new EmptyEngine();
        LocalDaemon daemon =
            new LocalDaemon(
                folder.resolve("data"),
                engine.address(),
                Files.readString(release.file("skep.conf")),
                "skep.nodes.quiet = off", // a busy machine must not lose its only node
                metrics.contains("skep_nodes{}") ? "skep.metrics.nodes-by-state = off" : "");
        Exchanges api = new Exchanges(daemon.host())) {
      requireRoutes(release.lines("routes.txt"), daemon.routeNames());
      daemon.init();
      for (Kept.Exchange each : release.exchanges("fields.txt")) {
        api.run(
            each.request(),
            answer -> requireAll(each.request(), each.answer(), Shapes.fields(answer.json())));
      }
      // Repeated, because a node's clock has a series only after its heartbeat.
      api.run(
          "GET /skep/v1/metrics",
          answer -> requireAll("metrics", metrics, Shapes.metrics(answer.text())));
    }
  }

  private static void requireRoutes(List<String> recorded, List<String> served) {
    Set<String> documented = Declared.operations();
    List<String> patterns =
        served.stream().map(route -> Declared.unnamed(route).replace("{}", "[^/]+")).toList();
    assertThat(recorded)
        .isNotEmpty()
        .filteredOn(
            line ->
                line.split(" ").length == 2
                    ? patterns.stream().noneMatch(line::matches)
                    : !documented.contains(line))
        .as("routes and parameters that are gone")
        .isEmpty();
  }

  static void requireAll(String what, List<String> recorded, Set<String> today) {
    assertThat(recorded.stream().filter(line -> !today.contains(line)))
        .as("what is gone from %s", what)
        .isEmpty();
  }
}
