package io.skep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.LocalDaemon;
import org.junit.jupiter.api.Test;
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
}
