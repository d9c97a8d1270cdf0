package io.skep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Presses the tab key in real shells. */
@Tag("integration")
final class CompletionTest {
  @TempDir Path folder;

  private String screen(String shell, String options, String setUp, String lines)
      throws IOException {
    Files.writeString(
        folder.resolve("_skep"),
        LocalDaemon.run(Main.commandLine(), "completion", shell).orThrow());
    Files.writeString(
        folder.resolve("keys"), setUp + "\nskep() { echo \"<$*>\"; }\n" + lines + "exit 0\n");
    Files.createFile(folder.resolve("stack.yaml"));
    ProcessBuilder terminal =
        new ProcessBuilder("script", "-qec", shell + " " + options, "/dev/null");
    terminal.environment().put("HOME", folder.toString());
    terminal.environment().put("TERM", "xterm");
    return Ran.of(
            terminal.directory(folder.toFile()).redirectInput(folder.resolve("keys").toFile()))
        .orThrow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"fpath=($PWD $fpath); compinit -u -D", "compinit -u -D; source ./_skep"})
  void zshCompletesCommandsOptionsAndFiles(String load) throws IOException {
    assumeTrue(Files.exists(Path.of("/bin/zsh")), "needs zsh");
    assertThat(
            screen(
                "zsh",
                "-fi",
                "autoload compinit; " + load,
                "skep rollb\tweb --dr\t\nskep -H x data ca\t\nskep deploy -c sta\t\nskep quicks\t\nskep move --ye\t\n"))
        .contains(
            "<rollback web --dry-run>",
            "<-H x data cancel>",
            "<deploy -c stack.yaml>",
            "<quickstart>",
            "<move --yes>");
  }

  @Test
  void bashCompletesCommandsAndOptions() throws IOException {
    assertThat(screen("bash", "--norc -i", ". ./_skep", "skep rollb\t--dr\t\n"))
        .contains("<rollback --dry-run>");
  }

  @Test
  void anotherShellIsRefused() {
    assertThat(LocalDaemon.run(Main.commandLine(), "completion", "fish").err())
        .contains("shell: fish (expected: bash or zsh)");
  }
}
