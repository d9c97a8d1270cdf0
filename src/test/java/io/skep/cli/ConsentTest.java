package io.skep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.daemon.DaemonMain;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The one rule for previews and questions, also on a real terminal. */
@Tag("integration")
final class ConsentTest {
  private static final String READ_OR_ADD =
      ".* (ls|show|watch|inspect|read|create|check|plan)|skep (plan|explain|net) .*"
          + "|skep access (approvals|ca|certificate|token|whoami)"
          + "|skep (api|at|backup|completion|context|daemon|diff|doctor|export|health|history|log|logs|output|ps"
          + "|data volumes|retention|revisions|run|stats|timeline|ui|verify|version|what-if|why)";

  @TempDir static Path folder;
  private static LocalDaemon daemon;

  @BeforeAll
  static void start() throws IOException {
    daemon = new LocalDaemon(folder.resolve("data"));
    daemon.init();
    daemon.create("web");
    daemon.awaitRunning(1);
    JsonNode web = daemon.get("/services/web");
    ObjectNode spec = web.path("Spec").deepCopy();
    spec.withObject("/Labels").put("a", "b");
    daemon.post("/services/web/update?version=" + web.at("/Version/Index"), spec.toString());
  }

  @AfterAll
  static void stop() {
    daemon.close();
  }

  private static Stream<CommandLine> leaves(CommandLine command) {
    return command.getSubcommands().isEmpty()
        ? Stream.of(command)
        : command.getSubcommands().values().stream().flatMap(ConsentTest::leaves);
  }

  private static List<String> requests() {
    return daemon.skep("log", "--commands").orThrow().lines().toList();
  }

  /** Runs a line on a terminal, on which the answer has been typed. */
  private static Ran typed(String line, String answer) {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", "echo \"$1\" | script -qec \"$0\" /dev/null", line, answer);
    shell.environment().put("PATH", Path.of("").toAbsolutePath() + ":" + System.getenv("PATH"));
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("SKEP_HOST", daemon.host());
    shell.environment().put("SKEP_NO_BUILD", "1");
    return Ran.of(shell.directory(folder.toFile()));
  }

  @Test
  void everyCommandThatChangesSomethingHasBothOptions() {
    assertThat(Stream.of(Main.commandLine(), DaemonMain.commandLine()).flatMap(ConsentTest::leaves))
        .map(CommandLine::getCommandSpec)
        .filteredOn(command -> !command.qualifiedName().matches(READ_OR_ADD))
        .hasSizeGreaterThan(25)
        .allSatisfy(
            command ->
                assertThat(command.optionsMap())
                    .as(command.qualifiedName())
                    .containsKeys("--dry-run", "--yes", "-y"));
  }

  @Test
  void aDryRunChangesNothingEvenWithYes() {
    String node = daemon.get("/nodes").get(0).path("ID").asText();
    daemon.skep("subscription", "create", "kept").orThrow();
    List<String> before = requests();
    for (String command :
        List.of(
            "rollback web --revision 1",
            "drain " + node,
            "rebalance",
            "upgrade finish",
            "access enable",
            "access grant ann admin",
            "access role ops",
            "subscription rm kept",
            "subscription ack kept 3",
            "move 127.0.0.2",
            "volume release data",
            "token rm any")) {
      String line = command + " --dry-run --yes";
      assertThat(daemon.skep(line.split(" ")).orThrow())
          .as(line)
          .containsPattern("Nothing (was changed|to move)");
      assertThat(LocalDaemon.json(daemon.skep((line + " --json").split(" ")).orThrow()))
          .as(line)
          .isNotEmpty();
    }
    assertThat(requests()).isEqualTo(before);
  }

  @Test
  void aTypedCommandShowsItsPlanAndActsOnlyAfterYes() {
    List<String> before = requests();
    Ran declined = typed("skep rollback web --revision 1", "");
    assertThat(declined.out())
        .containsSubsequence("tasks stay", "Roll back to revision 1? [y/N]", "nothing was changed");
    assertThat(declined.exit()).isOne();
    assertThat(requests()).isEqualTo(before);

    assertThat(typed("skep rollback web --revision 1; true", "y").orThrow())
        .contains("[y/N]", "rolling back");
    assertThat(daemon.get("/services/web").at("/Spec/Labels")).isEmpty();
  }

  @Test
  void neitherAScriptOnATerminalNorACommandWithYesIsAsked() throws IOException {
    Files.writeString(folder.resolve("nightly.sh"), "skep subscription rm old\ntrue\n");
    for (String line : List.of("sh nightly.sh /var/lib/skep", "skep subscription rm -y old")) {
      daemon.skep("subscription", "create", "old").orThrow();
      assertThat(typed(line, "n").orThrow()).doesNotContain("[y/N]", "This will");
      assertThat(daemon.skep("subscription", "ls").orThrow()).doesNotContain("old");
    }
  }

  @Test
  void aTypedCommandAsksAlthoughItsOutputIsPiped() {
    daemon.skep("subscription", "create", "piped").orThrow();
    String line = "skep subscription rm piped 2>&1 | cat";
    assertThat(typed(line, "n").out()).contains("[y/N]", "nothing was changed");
    assertThat(daemon.skep("subscription", "ls").orThrow()).contains("piped");
    typed(line, "y").orThrow();
    assertThat(daemon.skep("subscription", "ls").orThrow()).doesNotContain("piped");
  }
}
