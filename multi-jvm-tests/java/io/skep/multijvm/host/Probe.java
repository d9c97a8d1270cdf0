package io.skep.multijvm.host;

import static java.util.stream.Collectors.joining;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A client in one place, which asks with the functions of {@code probe.sh}.
 *
 * @param shell prepares a script for that place
 */
record Probe(Function<String, ProcessBuilder> shell) {
  static final String IMAGE = "probe";

  /** The script of a task that answers. */
  static final String SERVER = ". /probe.sh; serve";

  private static final Duration LIMIT = Duration.ofMinutes(30);
  private static final Path FUNCTIONS = Path.of("multi-jvm-tests/host/probe.sh");

  /** Writes the root file system of {@link #IMAGE}, with this machine's busybox and socat. */
  static Path image(Path folder) {
    String script =
        """
        mkdir "$1.root"
        sh deploy/launcher/busybox-image.sh | tar -x -C "$1.root"
        socat=$(command -v socat)
        cp -L --parents "$socat" $(ldd "$socat" | grep -o '/[^ ]*') "$1.root"
        cp "$2" "$1.root"
        tar -cf "$1" -C "$1.root" .
        """;
    Path tar = folder.resolve("probe.tar");
    Ran.of(LIMIT, List.of("sh", "-ec", script, "image", "" + tar, "" + FUNCTIONS)).orThrow();
    return tar;
  }

  /** Returns what a command prints, on one line. */
  String ask(String command) {
    return ask(Map.of("", command)).getOrDefault("", "");
  }

  /**
   * Runs commands side by side, as it takes seconds to enter a container under emulation. Returns
   * what each has printed, on one line, by the same keys.
   */
  Map<String, String> ask(Map<String, String> commands) {
    List<String> keys = List.copyOf(commands.keySet());
    String script =
        keys.stream()
            .map(key -> "report %d %s &\n".formatted(keys.indexOf(key), quoted(commands.get(key))))
            .collect(joining("", functions(), "wait"));
    Map<String, String> answers = new LinkedHashMap<>();
    keys.forEach(key -> answers.put(key, ""));
    for (String line : Ran.of(LIMIT, shell.apply(script)).orThrow().lines().toList()) {
      String[] parts = line.split("=", 2);
      answers.put(keys.get(Integer.parseInt(parts[0])), parts[1].strip());
    }
    return answers;
  }

  private static String quoted(String command) {
    return "'" + command.replace("'", "'\\''") + "'";
  }

  private static String functions() {
    try {
      return Files.readString(FUNCTIONS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
