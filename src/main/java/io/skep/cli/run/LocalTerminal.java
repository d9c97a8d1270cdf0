package io.skep.cli.run;

import io.skep.cli.client.CommandFailed;
import io.skep.external.process.ExitHooks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Controls the terminal on this process's standard input, through {@code stty}. */
final class LocalTerminal {
  private @Nullable String savedSettings;

  /** Returns the rows and columns; an empty list if the input is not a terminal. */
  static List<Integer> size() {
    return stty("size").filter(size -> size.matches("\\d{1,5} \\d{1,5}")).stream()
        .flatMap(size -> Stream.of(size.split(" ")))
        .map(Integer::valueOf)
        .toList();
  }

  /** Enters raw mode, in which Control-C is plain input, until {@link #restore} or exit. */
  synchronized void makeRaw() {
    savedSettings = stty("-g").orElse(null);
    if (savedSettings != null) {
      ExitHooks.add(this::restore);
      var _ = stty("raw", "-echo", "-iexten");
    }
  }

  synchronized boolean isRaw() {
    return savedSettings != null;
  }

  synchronized void restore() {
    if (savedSettings != null) {
      var _ = stty(savedSettings);
      savedSettings = null;
    }
  }

  private static Optional<String> stty(String... arguments) {
    try {
      Process stty =
          new ProcessBuilder(Stream.concat(Stream.of("stty"), Stream.of(arguments)).toList())
              .redirectInput(ProcessBuilder.Redirect.INHERIT)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String output = new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      return stty.onExit().join().exitValue() == 0 ? Optional.of(output.strip()) : Optional.empty();
    } catch (IOException e) {
      throw new CommandFailed("a terminal needs stty, or use --no-tty: " + e.getMessage());
    }
  }
}
