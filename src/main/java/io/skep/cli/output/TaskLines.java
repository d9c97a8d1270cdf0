package io.skep.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.OutputExcerpt;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;

/** Prints the last output of a task, with a margin so that it cannot pose as Skep's own output. */
public final class TaskLines {
  private TaskLines() {}

  /** Prints a task's last lines up to the limit; returns whether all stored lines fit. */
  public static boolean print(PrintWriter out, String indent, JsonNode task, int maxLines) {
    List<String> lines =
        task.path("lines").valueStream().map(line -> line.path("text").asText()).toList();
    out.println(
        "%sLast output of %s on %s (%s%s)%s"
            .formatted(
                indent,
                name(task),
                task.path("hostname").asText(),
                TimeText.brief(task.path("time").asText(), Instant.now(), ZoneId.systemDefault()),
                task.path("error").asText().isEmpty() ? "" : ", " + task.path("error").asText(),
                lines.isEmpty() ? ": none, " + task.path("note").asText("it wrote nothing") : ":"));
    OutputExcerpt excerpt = OutputExcerpt.of(lines, maxLines);
    excerpt.error().ifPresent(line -> quote(out, indent, line));
    // "cut": earlier lines were not stored
    if (lines.size() > maxLines || task.path("cut").asBoolean()) {
      out.println(indent + "  ...");
    }
    excerpt.tail().forEach(line -> quote(out, indent, line));
    List<String> healthOutput = task.path("healthCheck").asText("").lines().toList();
    if (!healthOutput.isEmpty()) {
      out.println(indent + "Its failing health check:");
      healthOutput.stream().limit(maxLines).forEach(line -> quote(out, indent, line));
    }
    return lines.size() <= maxLines && healthOutput.size() <= maxLines;
  }

  /** Returns a name such as {@code web.1.x3k9v0q}, with the hostname in place of a node's ID. */
  private static String name(JsonNode task) {
    String name = task.path("name").asText().replaceFirst("(\\.\\w{7})\\w{18}$", "$1");
    return name.replace(
        "." + task.path("node").asText() + ".", "." + task.path("hostname").asText() + ".");
  }

  private static void quote(PrintWriter out, String indent, String text) {
    out.println(indent + "  | " + text.replace("\t", "    "));
  }
}
