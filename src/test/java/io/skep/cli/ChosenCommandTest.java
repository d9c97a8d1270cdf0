package io.skep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.daemon.DaemonMain;
import io.skep.testbed.LocalDaemon;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class ChosenCommandTest {
  @Test
  void eachCommandIsListedUnderItsOwnNameAndBuiltAlone() {
    Main.commandLine()
        .getSubcommands()
        .forEach(
            (name, command) -> {
              assertThat(
                      command
                          .getCommand()
                          .getClass()
                          .getAnnotation(CommandLine.Command.class)
                          .name())
                  .isEqualTo(name);
              assertThat(Main.commandLineFor("-H", "unix:///a", name, "-h").getSubcommands())
                  .containsOnlyKeys(name);
            });
  }

  @Test
  void theHelpAndSuggestionsKnowAllCommands() {
    assertThat(LocalDaemon.run(Main.commandLineFor("--help", "why"), "--help", "why").out())
        .contains("rollback");
    assertThat(LocalDaemon.run(Main.commandLineFor("rollbak"), "rollbak").err())
        .contains("did you mean 'rollback'");
  }

  @Test
  void anOptionOfTheCommandToRunIsNotTakenForARequestForHelp() {
    var forgotten = LocalDaemon.run(Main.commandLine(), "run", "db", "psql", "-h", "db");
    assertThat(forgotten.exit()).isNotZero();
    assertThat(forgotten.err()).contains("put -- before");
    assertThat(LocalDaemon.run(Main.commandLine(), "run", "db", "-h").orThrow())
        .contains("SERVICE --");
  }

  @Test
  void theHelpStartsWithTheEverydayCommandsAndHasOneLineForEach() {
    String help = LocalDaemon.run(Main.commandLine(), "--help").out();
    assertThat(help)
        .containsSubsequence(
            "Everyday commands:\n  deploy ",
            "\n  why ",
            "Go back:",
            "\n  backup ",
            "\n  restore ",
            "Options:");
    assertThat(help.lines()).allMatch(line -> line.length() <= 80);
    DaemonMain.commandLine()
        .getSubcommands()
        .keySet()
        .forEach(name -> assertThat(help).containsOnlyOnce("\n  " + name + " "));
    assertThat(LocalDaemon.run(Main.commandLine(), "data", "--help").out())
        .contains("cancel")
        .doesNotContain("Everyday");
  }

  @ParameterizedTest
  @CsvSource({
    "status, skep health",
    "scale web, docker service scale",
    "node ls, docker node",
    "restor, restore",
    "revis, revisions",
    "deploy --nooverlap shop, --no-overlap",
    "deploy --timeot=5m shop, --timeout",
    "deploy -f compose.yaml shop, -c",
    "deploy --file=compose.yaml shop, -c"
  })
  void aGuessLeadsToWhatWasMeant(String guess, String meant) {
    assertThat(LocalDaemon.run(Main.commandLine(), guess.split(" ")).err())
        .contains("did you mean '" + meant + "'");
  }

  @Test
  void aWordThatOnlySharesLettersWithACommandLeadsToNone() {
    assertThat(LocalDaemon.run(Main.commandLine(), "reset").err())
        .contains("unknown command")
        .doesNotContain("did you mean");
  }
}
