package io.skep.cli.compose;

import io.skep.cli.client.ProjectFiles;
import io.skep.cli.tools.ProcessContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The Compose and env files that the options name, or else those that Compose would choose.
 * Relative paths in the files are resolved against the project {@code directory}.
 */
record ChosenFiles(Path directory, List<Path> compose, List<Path> env) {
  static final Path STANDARD_INPUT = Path.of("-");

  static ChosenFiles of(
      ProcessContext shell, List<String> compose, List<String> env, Consumer<String> warn)
      throws IOException {
    List<Path> envFiles =
        paths(shell, env.isEmpty() ? List.of(shell.variable("COMPOSE_ENV_FILES").split(",")) : env);
    if (compose.contains("") || env.contains("")) {
      throw new IOException("a file name is empty (expected: a path such as compose.yaml)");
    }
    List<Path> files =
        compose.isEmpty()
            ? defaultComposeFiles(shell, orDotEnv(shell, envFiles, shell.directory()), warn)
            : paths(shell, compose);
    Path first = files.getFirst();
    boolean isPiped =
        first.equals(STANDARD_INPUT)
            || first.startsWith("/dev/stdin")
            || !Files.isRegularFile(first);
    Path directory = isPiped ? shell.directory() : Objects.requireNonNull(first.getParent());
    if (compose.isEmpty()) {
      envFiles = orDotEnv(shell, envFiles, shell.directory());
    }
    return new ChosenFiles(directory, files, orDotEnv(shell, envFiles, directory));
  }

  private static List<Path> paths(ProcessContext shell, List<String> names) {
    return names.stream()
        .filter(name -> !name.isEmpty())
        .map(name -> name.equals("-") ? STANDARD_INPUT : shell.resolve(name))
        .toList();
  }

  private static List<Path> orDotEnv(ProcessContext shell, List<Path> envFiles, Path directory) {
    Path file = directory.resolve(".env");
    boolean disabled = shell.variable("COMPOSE_DISABLE_ENV_FILE").matches("(?i)1|true");
    return envFiles.isEmpty() && !disabled && Files.exists(file) && !Files.isDirectory(file)
        ? List.of(file)
        : envFiles;
  }

  private static List<Path> defaultComposeFiles(
      ProcessContext shell, List<Path> env, Consumer<String> warn) throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (Path file : env) {
      if (Files.isRegularFile(file)) {
        variables.putAll(EnvText.literalValues(EnvText.read(file)));
      }
    }
    variables.putAll(shell.variables());
    String separator =
        Pattern.quote(variables.getOrDefault("COMPOSE_PATH_SEPARATOR", File.pathSeparator));
    List<Path> listed =
        paths(shell, List.of(variables.getOrDefault("COMPOSE_FILE", "").split(separator)));
    if (!listed.isEmpty()) {
      return listed;
    }
    List<Path> files = ProjectFiles.find(shell.directory());
    if (files.isEmpty()) {
      throw new IOException(
          "no Compose file in %s or above (expected: -c FILE, or one of %s)"
              .formatted(shell.directory(), String.join(", ", ProjectFiles.NAMES)));
    }
    if (files.size() > 1 || !shell.directory().equals(files.getFirst().getParent())) {
      warn.accept(
          "reading "
              + files.stream().map(Path::toString).collect(Collectors.joining(" and "))
              + "; choose other files with -c");
    }
    return files;
  }
}
