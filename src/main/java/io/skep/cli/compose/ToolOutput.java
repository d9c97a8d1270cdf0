package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What one of Docker's tools has printed. */
final class ToolOutput {
  private static final Pattern LOGGED =
      Pattern.compile("time=\"[^\"]*\" level=(\\w+) msg=\"(.*)\"");

  private final int status;
  private final byte[] out;
  private final String err;

  ToolOutput(int status, byte[] out, String err) {
    this.status = status;
    this.out = out;
    this.err = err;
  }

  boolean succeeded() {
    return status == 0;
  }

  byte[] bytes() {
    return out;
  }

  String text() {
    return new String(out, UTF_8);
  }

  /** Returns the lines of standard error, without the logger's time and quotes. */
  List<String> messages() {
    return err.lines().map(ToolOutput::message).filter(line -> !line.isEmpty()).toList();
  }

  /** Returns why the tool failed, in one line. */
  String failure() {
    String said =
        err.lines()
            .filter(line -> !line.contains(" level=warning "))
            .takeWhile(line -> !line.startsWith("goroutine "))
            .map(ToolOutput::message)
            .collect(Collectors.joining(" "))
            .strip();
    return said.isEmpty() ? "exit status " + status : said;
  }

  private static String message(String line) {
    Matcher logged = LOGGED.matcher(line);
    return logged.matches() ? logged.group(2).replace("\\\"", "\"") : line.strip();
  }
}
