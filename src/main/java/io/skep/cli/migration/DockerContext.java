package io.skep.cli.migration;

import io.skep.cli.access.ContextCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;

/** Switches this user's {@code docker} context between Skep and the engine during a migration. */
record DockerContext(URI skep, Progress progress) {

  /** Runs {@code skep context}. A failure is only a warning: the host has migrated anyway. */
  void useSkep() {
    int exit =
        new CommandLine(new ContextCommand())
            .setOut(new PrintWriter(Writer.nullWriter(), false))
            .setExecutionExceptionHandler((_, _, _) -> 1)
            .execute("--host", skep.toString());
    progress.print(
        exit == 0
            ? "The command 'docker' now uses Skep; other users run 'skep context'"
            : "warning: the command 'docker' does not use Skep yet; run 'skep context'");
  }

  /** Undoes {@link #useSkep}. Does nothing if {@code docker} is not installed. */
  void switchToEngine() {
    if (runDockerContext("inspect", "--format", "{{.Name}}").equals("skep")) {
      runDockerContext("use", "default");
    }
  }

  private static String runDockerContext(String... arguments) {
    ProcessBuilder docker = new ProcessBuilder("docker", "context");
    docker.command().addAll(List.of(arguments));
    try {
      Process process = docker.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
