package io.skep.releases;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.Default;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A script gets the same results from an upgraded swarm as it got from the release. If it does not,
 * put the change behind a {@link io.skep.model.Default}, and leave the recorded results as they
 * are.
 */
@EngineTest
@Tag("exhaustive")
final class ReleaseScriptTest {
  static Stream<Kept> releases() {
    return Kept.all();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void theResultsAreThoseOfTheRelease(Kept release) throws IOException {
    assertResults(release, release, _ -> {});
  }

  @Test
  void adoptedDefaultsGiveTheResultsOfTheirRelease() throws IOException {
    assertResults(
        new Kept("83e38dd4"),
        new Kept("13be9469"),
        daemon -> {
          assertThat(daemon.skep("upgrade", "defaults").exit()).as("without --yes").isOne();
          assertThat(daemon.skep("upgrade", "defaults", "--json", "--dry-run").orThrow())
              .doesNotContain("dryRun")
              .contains(Default.ONE_WRITER.subject());
          assertThat(daemon.skep("upgrade", "defaults", "--of=0.4.0", "--yes").orThrow())
              .contains(Default.IMAGE_PINS.subject())
              .doesNotContain(Default.ONE_WRITER.subject());
          daemon.stop();
          daemon.restart();
        });
  }

  private static void assertResults(Kept stored, Kept expected, Consumer<SkepDaemon> afterUpgrade)
      throws IOException {
    try (EngineHost host = EngineHost.start("script")) {
      SkepDaemon daemon = SkepDaemon.prepared(host, stored.data(host.folder()));
      daemon.restart();
      int format = ReleaseScript.format(daemon);
      await().untilAsserted(() -> daemon.skep("upgrade", "finish").orThrow());
      afterUpgrade.accept(daemon);
      String results = ReleaseScript.run(host, daemon, Path.of(""), format);
      System.out.println(Files.readString(host.folder().resolve("steps.log")));
      assertThat(results)
          .isEqualTo(Files.readString(expected.file("script.txt")))
          .doesNotContain("never: ");
    }
  }
}
