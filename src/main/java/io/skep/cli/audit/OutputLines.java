package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Moment;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/** Prints the last output of failed tasks. Each line has a margin, so none can pass for Skep's. */
final class OutputLines {
  private static final int IN_WHY = 10;
  private static final String NO_RIGHT = "needs the right logs:service";
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  private OutputLines() {}

  static String path(String service) {
    return "/skep/v1/services/" + service + "/output";
  }

  /**
   * Adds to an answer of {@code why} the output of the first task that it is about, or for a
   * service that of its latest failure. The answer stands even if there is none to get.
   */
  static void afterWhy(PrintWriter out, ApiClient apiClient, JsonNode story) {
    if (!story.has("service")) {
      return;
    }
    boolean failed = (story.path("state").asText() + story.path("reason")).contains("failed");
    String access = story.path("output").asText("readable");
    if (!access.equals("readable")) { // Asking would leave a refusal in the log.
      if (failed && access.equals("denied")) {
        out.println("  Last output: " + NO_RIGHT);
      }
      return;
    }
    JsonNode kept;
    try {
      kept = apiClient.get(path(story.path("service").asText()));
    } catch (CommandFailed e) {
      if (failed && e.status() != NOT_FOUND) {
        out.println("  Last output: " + (e.status() == FORBIDDEN ? NO_RIGHT : e.getMessage()));
      }
      return;
    }
    Optional<JsonNode> task = concerned(story, kept.path("tasks"));
    if (task.isPresent()) {
      boolean all = print(out, "  ", task.get(), IN_WHY);
      if (!all || kept.path("tasks").size() > 1) {
        out.println("  More: skep output " + kept.path("name").asText());
      }
    } else if (failed) {
      out.println("  Last output: " + kept.path("off").asText("none is kept of this task"));
    }
  }

  private static Optional<JsonNode> concerned(JsonNode story, JsonNode tasks) {
    boolean ofService = story.path("subject").asText().startsWith("service ");
    boolean hasFailed = !ofService && story.path("state").asText().equals("failed");
    return story
        .path("tasks")
        .valueStream()
        .limit(hasFailed ? 1 : Long.MAX_VALUE)
        .flatMap(id -> tasks.valueStream().filter(task -> task.path("task").equals(id)))
        .findFirst()
        .or(() -> tasks.valueStream().filter(_ -> ofService).findFirst());
  }

  /** Prints at most so many of a task's last lines; returns whether these are all that are kept. */
  static boolean print(PrintWriter out, String indent, JsonNode task, int most) {
    List<JsonNode> lines = task.path("lines").valueStream().toList();
    out.println(
        "%sLast output of %s on %s (%s%s)%s"
            .formatted(
                indent,
                task.path("name").asText(),
                task.path("hostname").asText(),
                Moment.brief(task.path("time").asText(), Instant.now(), ZoneId.systemDefault()),
                task.path("error").asText().isEmpty() ? "" : ", " + task.path("error").asText(),
                lines.isEmpty() ? ": none, " + task.path("note").asText("it wrote nothing") : ":"));
    if (lines.size() > most || task.path("cut").asBoolean()) {
      out.println(indent + "  ...");
    }
    lines
        .subList(Math.max(0, lines.size() - most), lines.size())
        .forEach(line -> quote(out, indent, line.path("text").asText()));
    List<String> check = task.path("healthCheck").asText("").lines().toList();
    if (!check.isEmpty()) {
      out.println(indent + "Its failing health check:");
      check.stream().limit(most).forEach(line -> quote(out, indent, line));
    }
    return lines.size() <= most && check.size() <= most;
  }

  private static void quote(PrintWriter out, String indent, String text) {
    out.println(indent + "  | " + text.replace("\t", "    "));
  }
}
