package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The directory, variables and input of the command, and the programs on its {@code PATH}. */
record Shell(Path directory, Map<String, String> variables, InputStream input) {
  private static final int PATIENCE_SECONDS = 120;
  private static final int LARGEST_OUTPUT = 64 << 20;

  static Shell current() {
    Path physical = Path.of("").toAbsolutePath();
    Path directory;
    try {
      // Docker's tools keep the symbolic links of $PWD in the paths of bind mounts.
      Path logical = Path.of(System.getenv().getOrDefault("PWD", ""));
      directory = logical.isAbsolute() && Files.isSameFile(logical, physical) ? logical : physical;
    } catch (IOException | InvalidPathException e) {
      directory = physical;
    }
    return new Shell(directory, System.getenv(), System.in);
  }

  String variable(String name) {
    return variables.getOrDefault(name, "");
  }

  Path resolve(String file) {
    return directory.resolve(file).normalize();
  }

  Shell in(Path other) {
    return new Shell(other, variables, input);
  }

  Optional<String> find(String program) {
    return Stream.of(variable("PATH").split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(entry -> resolve(entry).resolve(program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .map(Path::toString)
        .findFirst();
  }

  /** Returns a variable as it is, which Java would decode by the locale. */
  byte[] bytes(String name) throws IOException {
    return isAscii(variable(name)) || !name.matches("\\w+")
        ? variable(name).getBytes(UTF_8)
        : run(List.of("/bin/sh", "-c", "printf %s \"${" + name + "}\""), "").bytes();
  }

  /** Runs a program with further variables, whose names must be plain words. */
  ToolOutput runWith(Map<String, String> further, List<String> command) throws IOException {
    Map<String, String> all = new HashMap<>(variables);
    StringBuilder script = new StringBuilder();
    further.forEach(
        (name, value) -> {
          if (isAscii(value)) {
            all.put(name, value);
          } else {
            // Java would encode the value by the locale, which is ASCII in many pipelines.
            script.append("export %s=%s\n".formatted(name, quoted(value)));
          }
        });
    Shell shell = new Shell(directory, all, input);
    return script.isEmpty()
        ? shell.run(command, "")
        : shell.run(
            Stream.concat(Stream.of("/bin/sh", "-s", "--"), command.stream()).toList(),
            script + "exec \"$@\"\n");
  }

  /** Returns the word as a script has to spell it. */
  static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  ToolOutput run(List<String> command, String text) throws IOException {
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
    Process process = builder.start();
    try {
      FutureTask<byte[]> out = drain(process.getInputStream());
      FutureTask<byte[]> err = drain(process.getErrorStream());
      Thread.ofPlatform().daemon().start(() -> feed(process, text));
      int status = process.onExit().get(PATIENCE_SECONDS, TimeUnit.SECONDS).exitValue();
      return new ToolOutput(
          status,
          out.get(PATIENCE_SECONDS, TimeUnit.SECONDS),
          new String(err.get(PATIENCE_SECONDS, TimeUnit.SECONDS), UTF_8));
    } catch (TimeoutException e) {
      throw new IOException(
          command.getFirst() + " did not end within " + PATIENCE_SECONDS + " s", e);
    } catch (ExecutionException e) {
      throw new IOException("cannot read the output of " + command.getFirst(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }

  private static void feed(Process process, String text) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(text.getBytes(UTF_8));
    } catch (IOException _) {
      // The program has ended early, and its own message says why.
    }
  }

  private static FutureTask<byte[]> drain(InputStream stream) {
    FutureTask<byte[]> task =
        new FutureTask<>(
            () -> {
              try (stream) {
                return stream.readNBytes(LARGEST_OUTPUT);
              }
            });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(character -> character < 128);
  }
}
