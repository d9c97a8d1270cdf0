package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.TaskLines;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Prints the part of {@code skep why} that shows the last output of a failed task. */
final class OutputLines {
  private static final int IN_WHY = 10;
  private static final int OF_EARLIER = 3;
  private static final String NO_RIGHT = "needs the right logs:service";
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  private OutputLines() {}

  static String path(String service) {
    return "/skep/v1/services/" + service + "/output";
  }

  /**
   * Prints the output of the first task that the explanation is about, or for a service that of its
   * latest failure. Does not throw if the output cannot be fetched, because the explanation is
   * useful without it.
   */
  static void afterWhy(PrintWriter out, ApiClient apiClient, JsonNode story) {
    boolean ofDeployment = story.has("deployment");
    if (!story.has("service") && !ofDeployment) {
      return;
    }
    boolean failed =
        (story.path("state").asText() + story.path("reason"))
            .matches("(?s)failed.*|.*(non-zero exit|out of memory|health check).*");
    String access = story.path("output").asText("readable");
    if (!access.equals("readable")) { // A denied request would be recorded in the event log.
      if (failed && access.equals("denied")) {
        out.println("  Last output: " + NO_RIGHT);
      }
      return;
    }
    JsonNode kept;
    try {
      kept =
          apiClient.get(
              ofDeployment
                  ? "/skep/v1/deployments/" + story.path("deployment").asText() + "/output"
                  : path(story.path("service").asText()));
    } catch (CommandFailed e) {
      if (failed && e.status() != NOT_FOUND) {
        out.println("  Last output: " + (e.status() == FORBIDDEN ? NO_RIGHT : e.getMessage()));
      }
      return;
    }
    Optional<JsonNode> task = concerned(story, kept.path("tasks"));
    if (task.isPresent()) {
      boolean isEarlier = isEarlier(story, task.get(), failed);
      if (isEarlier) {
        out.println("  An earlier failure, which may be unrelated:");
      }
      boolean all = TaskLines.print(out, "  ", task.get(), isEarlier ? OF_EARLIER : IN_WHY);
      if (!ofDeployment && (!all || kept.path("tasks").size() > 1)) {
        out.println("  More: skep output " + kept.path("name").asText());
      }
    } else if (failed) {
      out.println("  Last output: " + kept.path("off").asText("none is kept of this task"));
    }
  }

  private static Optional<JsonNode> concerned(JsonNode story, JsonNode tasks) {
    if (story.has("deployment")) {
      List<Instant> times = story.path("because").valueStream().map(OutputLines::time).toList();
      return tasks
          .valueStream()
          .filter(
              task ->
                  !time(task).isBefore(times.getLast()) && !time(task).isAfter(times.getFirst()))
          .findFirst();
    }
    boolean ofService = story.path("subject").asText().matches("(service|stack) .*");
    boolean hasFailed = !ofService && story.path("state").asText().equals("failed");
    return Stream.concat(
            Stream.of(story.at("/health/task")).filter(JsonNode::isTextual),
            story.path("tasks").valueStream())
        .limit(hasFailed ? 1 : Long.MAX_VALUE)
        .flatMap(id -> tasks.valueStream().filter(task -> task.path("task").equals(id)))
        .findFirst()
        .or(() -> tasks.valueStream().filter(_ -> ofService).findFirst());
  }

  /** Whether the task's failure is unrelated to the reported problem, and so may mislead. */
  private static boolean isEarlier(JsonNode story, JsonNode task, boolean failed) {
    String reason = story.path("reason").asText();
    boolean hasEndedAlike =
        (failed && reason.contains(task.path("error").asText()))
            || reason.contains("exited with code");
    return story.at("/health/state").isTextual()
        && !story.has("deployment")
        && !story.at("/health/task").equals(task.path("task"))
        && !hasEndedAlike;
  }

  private static Instant time(JsonNode of) {
    return Instant.parse(of.path("time").asText());
  }
}
