package io.skep.daemon;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.skep.audit.retention.RetentionSettings;
import io.skep.daemon.settings.Settings;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code skep config check} and a daemon make of slips in the settings. */
@Tag("integration")
final class ConfigCheckTest {
  @TempDir Path folder;

  private Path file(String text) throws IOException {
    return Files.writeString(folder.resolve("skep.conf"), text);
  }

  private static Ran check(Path file) {
    return LocalDaemon.run(DaemonMain.commandLine(), "config", "check", file.toString());
  }

  private static RetentionSettings retention(Path file) {
    return RetentionSettings.of(Settings.load(file).validated().all().getConfig("skep"));
  }

  /** {@code age = 365} once meant milliseconds, and erased all history but that of the last day. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          skep.retention.age = 365              | has no unit
          skep.retention.age = "365"            | has no unit
          skep.retention.age = 1.5              | has no unit
          skep.retention.age = 0                | has no unit
          days = 365, skep.retention.age = ${days} | has no unit
          skep.retention.size = 10              | has no unit
          skep.retention.refused-age = 90       | has no unit
          skep.trail.ttl = 86400                | has no unit
          skep.limits.swarm-memory = 512        | has no unit
          skep.retention.age = 6m               | means minutes
          skep.retention.age = 0d               | is too small
          skep.retention.age = -1d              | is too small
          skep.retention.size = 0 GiB           | is too small
          skep.retention.refused-count = -1     | is too small
          retention.age = 1d                    | did you mean skep.retention.age?
          Skep.Retention.Age = 1d               | did you mean skep.retention.age?
          skpe.retention.age = 1d               | did you mean skep.retention.age?
          """)
  void aSlipInALimitOfTheHistoryIsRefusedAndErasesNothing(String line, String words)
      throws IOException {
    Path file = file("# limits\n" + line);
    Ran ran = check(file);
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("skep.conf: 2", words);
    assertThat(ran.out()).isEmpty();
    assertThat(retention(file)).isEqualTo(retention(file("")));
  }

  @Test
  void anArchiveThatIsOffDoesNotExcuseSuchASlip() throws IOException {
    Path file = file("skep.retention { archive = off, age = 6m }");
    assertThat(check(file).exit()).isOne();
    assertThat(retention(file).age()).isEmpty();
  }

  @Test
  void aDaemonStartsWithSuchASlipAndWarns() throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder.resolve("data"), "skep.retention.age = 365")) {
      assertThat(daemon.skep("health").out())
          .containsPattern("warning +.*data.conf: 2: skep.retention.age = 365 has no unit")
          .contains("removes nothing");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          skep.nodes.restart-grace = 120   | means milliseconds
          skep.control.max-body = 8000000  | means bytes
          skep.retention.age = 1h          | is below skep.api.key-memory
          skep.retention.refused-age = 6m  | means minutes
          skep.retention.size = 10 B       | next to no history
          skep.retention.archive = old     | is no absolute path
          skep.oidc.client-id = “skep”     | quotation marks
          colour = blue                    | unknown key colour
          """)
  void aDoubtfulValueIsWarnedOf(String line, String words) throws IOException {
    Ran ran = check(file(line));
    assertThat(ran.exit()).isZero();
    assertThat(ran.err()).contains("warning: ", "skep.conf: 1", words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "skep.agent.batch = 0",
        "skep.agent.batch = 3000000000",
        "skep.agent.heartbeat = 0s",
        "skep.agent.sweep = 1000d",
        "skep.leader-wait = -1s",
        "skep.checkpoints.distance = 0",
        "skep.raft-journal.entry-bytes = 4 GiB",
        "skep.oidc.issuer = [a]",
        "skep.tls.names = a",
        "skep.metrics.nodes-by-state = perhaps",
        "skep.raft-journal.class = io.skep.Nowhere",
        "pekko.actor.serializers.skep-event = io.skep.Nowhere"
      })
  void whatADaemonCannotUseIsRefusedWithItsLine(String line) throws IOException {
    Ran ran = check(file(line));
    assertThat(ran.exit()).isOne();
    assertThat(ran.err()).contains("skep.conf: 1").hasLineCount(1);
  }

  @Test
  void anEndpointThatWouldStopTheStartIsRefused() throws IOException {
    assertThat(check(file("skep.traces.endpoint = nowhere")).err())
        .contains("skep.traces.endpoint", "nowhere");
  }

  @Test
  void aDaemonReplacesValuesThatAreOutOfRange() throws IOException {
    Settings settings = Settings.load(file("skep.agent { heartbeat = 0s, sweep = 1000d }"));
    assertThat(settings.agent().heartbeatInterval()).isEqualTo(Duration.ofSeconds(1));
    assertThat(settings.agent().listInterval()).isEqualTo(Duration.ofDays(365));
    assertThat(settings.warnings())
        .satisfiesExactly(
            first -> assertThat(first).endsWith("the default of 1s applies"),
            second -> assertThat(second).endsWith("365d applies"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\ufeffskep.retention.age = 365d",
        "\ufeff# a year\r\nskep {\r\n\tretention.age = 365 days\r\n}\r\n",
        "my.year = 365d\nskep.retention.age = ${my.year}",
        "skep.retention.age = 365d\nskep.retention.age = ${?SKEP_TEST_UNSET}",
        "skep.retention { age = 365d, archive = off }",
        "skep.retention { age = 365d, archive = false }",
        "skep.retention.age = 365d\nskep.nodes.slow-interval = 0"
      })
  void aFileThatSaysWhatItMeansIsValid(String text) throws IOException {
    Ran ran = check(file(text));
    assertThat(ran.err()).isEmpty();
    assertThat(retention(file(text)).age()).contains(Duration.ofDays(365));
  }

  @Test
  void aFileThatWouldBeMisreadIsRefused() throws IOException {
    String text = "# a year\rskep.retention.age = 365d\r";
    assertThat(check(file(text)).err()).contains("expected: LF or CRLF");
    assertThat(check(Files.writeString(file(""), text, UTF_16)).err()).contains("UTF-8");
    assertThat(check(folder).err()).contains("a readable file");
  }

  @Test
  void theFilesThatUsersCopyAreValidAndNameNoClass() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("config"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".conf")))
          .isNotEmpty()
          .allSatisfy(
              file -> {
                assertThat(Files.readString(file))
                    .doesNotContainPattern("io\\.skep\\.[a-z.]*[A-Z]");
                assertThat(check(file).out()).contains("is valid");
              });
    }
    assertThat(ConfigFactory.load().getString("skep.raft-journal.class")).startsWith("io.skep.");
  }
}
