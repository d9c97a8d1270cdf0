package io.skep.cli.logs;

import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.regex.Pattern;

/** Prints log lines, each after its slot name ({@code web.1}) so that none can pose as another. */
final class LogPrinter {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'").withZone(ZoneOffset.UTC);

  /** ANSI color codes. Removed, because the CLI's writer would print them as escaped text. */
  private static final Pattern COLORS = Pattern.compile("\\e\\[[0-9;]*m");

  private final PrintWriter out;
  private final boolean json;
  private final boolean timestamps;
  private int nameWidth;

  LogPrinter(PrintWriter out, boolean json, boolean timestamps, List<String> services) {
    this.out = out;
    this.json = json;
    this.timestamps = timestamps;
    this.nameWidth = services.stream().mapToInt(name -> (name + ".1").length()).max().orElse(0);
  }

  void print(LogLine line) {
    if (json) {
      out.print(
          PlainJson.MAPPER
                  .createObjectNode()
                  .put("time", TIME.format(line.time()))
                  .put("name", line.slot())
                  .put("stream", line.isStderr() ? "stderr" : "stdout")
                  .put("text", line.text())
              + "\n");
      return;
    }
    nameWidth = Math.max(nameWidth, line.slot().length());
    String prefix =
        line.slot()
            + " ".repeat(nameWidth - line.slot().length())
            + " | "
            + (timestamps ? TIME.format(line.time()) + " " : "");
    String text = COLORS.matcher(line.text()).replaceAll("");
    out.print(prefix + text.replace("\n", "\n" + prefix) + "\n");
  }
}
