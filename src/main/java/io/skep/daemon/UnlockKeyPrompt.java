package io.skep.daemon;

import io.skep.external.files.TextFile;
import io.skep.node.StartupException;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks for the unlock key of a locked swarm, like {@code docker swarm unlock}. */
final class UnlockKeyPrompt {
  private UnlockKeyPrompt() {}

  /** Returns a prompt that reads a line from standard input, without echo on a terminal. */
  static Supplier<String> printingTo(PrintWriter err) {
    return printingTo(err, "unlock key");
  }

  static Supplier<String> printingTo(PrintWriter err, String keyName) {
    return () -> {
      err.print("Enter " + keyName + ": ");
      err.flush();
      return Optional.ofNullable(System.console())
          .filter(Console::isTerminal)
          .map(terminal -> Optional.ofNullable(terminal.readPassword()).map(String::new))
          .orElseGet(UnlockKeyPrompt::readLine)
          .map(TextFile::trimmed)
          .orElse("");
    };
  }

  private static Optional<String> readLine() {
    try {
      return Optional.ofNullable(TextFile.reader(System.in).readLine());
    } catch (IOException e) {
      throw new StartupException("the unlock key cannot be read: " + e, e);
    }
  }
}
