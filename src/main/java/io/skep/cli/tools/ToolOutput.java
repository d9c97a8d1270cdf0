package io.skep.cli.tools;

import io.skep.external.process.Subprocess;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The exit status and output of the Docker CLI, Compose or a credential helper. */
public record ToolOutput(Subprocess.Result result) {
  private static final Pattern LOG_LINE =
      Pattern.compile("time=\"[^\"]*\" level=(\\w+) msg=\"(.*)\"");

  public boolean succeeded() {
    return result.status() == 0;
  }

  byte[] bytes() {
    return result.stdout();
  }

  public String text() {
    return result.stdoutText();
  }

  /** Returns the lines of standard error, without the logger's time and quotes. */
  public List<String> messages() {
    return result
        .stderr()
        .lines()
        .map(ToolOutput::message)
        .filter(line -> !line.isEmpty())
        .toList();
  }

  public String failure() {
    String stderr =
        result
            .stderr()
            .lines()
            .filter(line -> !line.contains(" level=warning "))
            .takeWhile(line -> !line.startsWith("goroutine "))
            .map(ToolOutput::message)
            .collect(Collectors.joining(" "))
            .strip();
    return stderr.isEmpty() ? "exit status " + result.status() : stderr;
  }

  private static String message(String line) {
    Matcher logged = LOG_LINE.matcher(line);
    return logged.matches() ? logged.group(2).replace("\\\"", "\"") : line.strip();
  }
}
