package io.skep.cli.tools;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.skep.external.process.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** This command's working directory, environment and input; runs other programs with them. */
public record ProcessContext(Path directory, Map<String, String> variables, InputStream input) {
  public static final String INSTALL_COMPOSE_HINT =
      "install Docker Compose 2 or later, such as Docker's package docker-compose-plugin";

  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final int MAX_OUTPUT_BYTES = 64 << 20;

  public static ProcessContext current() {
    Path physical = Path.of("").toAbsolutePath();
    Path directory;
    try {
      // Docker's tools keep the symbolic links of $PWD in the paths of bind mounts.
      Path logical = Path.of(System.getenv().getOrDefault("PWD", ""));
      directory = logical.isAbsolute() && Files.isSameFile(logical, physical) ? logical : physical;
    } catch (IOException | InvalidPathException e) {
      directory = physical;
    }
    return new ProcessContext(directory, System.getenv(), System.in);
  }

  public String variable(String name) {
    return variables.getOrDefault(name, "");
  }

  public Path resolve(String file) {
    return directory.resolve(file).normalize();
  }

  public ProcessContext withDirectory(Path other) {
    return new ProcessContext(other, variables, input);
  }

  public Optional<String> findOnPath(String program) {
    return Stream.of(variable("PATH").split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(entry -> resolve(entry).resolve(program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .map(Path::toString)
        .findFirst();
  }

  /** Returns a variable's raw bytes. Asks a shell, because Java decodes them by the locale. */
  public byte[] variableBytes(String name) throws IOException {
    return isAscii(variable(name)) || !name.matches("\\w+")
        ? variable(name).getBytes(UTF_8)
        : run(List.of("/bin/sh", "-c", "printf %s \"${" + name + "}\""), "").bytes();
  }

  /** Runs a program with extra variables, whose names must be valid shell identifiers. */
  public ToolOutput runWith(Map<String, String> extra, List<String> command) throws IOException {
    Map<String, String> all = new HashMap<>(variables);
    StringBuilder script = new StringBuilder();
    extra.forEach(
        (name, value) -> {
          if (isAscii(value)) {
            all.put(name, value);
          } else {
            // Java would encode the value by the locale, which is ASCII in many pipelines.
            script.append("export %s=%s\n".formatted(name, shellQuoted(value)));
          }
        });
    ProcessContext shell = new ProcessContext(directory, all, input);
    return script.isEmpty()
        ? shell.run(command, "")
        : shell.run(
            Stream.concat(Stream.of("/bin/sh", "-s", "--"), command.stream()).toList(),
            script + "exec \"$@\"\n");
  }

  public static String shellQuoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  public ToolOutput run(List<String> command, String stdin) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().keySet().removeIf(name -> !variables.containsKey(name));
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      if (variable.getValue().indexOf(0) >= 0) {
        throw new IOException("the variable " + variable.getKey() + " has a NUL (expected: text)");
      }
      if (!variable.getValue().equals(System.getenv(variable.getKey()))) {
        builder.environment().put(variable.getKey(), variable.getValue());
      }
    }
    try {
      return new ToolOutput(
          new Subprocess(command.getFirst(), TIMEOUT, MAX_OUTPUT_BYTES).run(builder, stdin));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(character -> character < 128);
  }
}
