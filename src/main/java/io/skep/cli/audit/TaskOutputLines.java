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
final class TaskOutputLines {
  private static final int MAX_LINES = 10;
  private static final int MAX_LINES_OF_EARLIER_FAILURE = 3;
  private static final String PERMISSION_NEEDED = "needs the right logs:service";
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;

  private TaskOutputLines() {}

  static String path(String service) {
    return "/skep/v1/services/" + service + "/output";
  }

  /**
   * Prints the output of the first task that the explanation (the JSON of {@code skep why}) is
   * about, or for a service that of its latest failure. Does not throw if the output cannot be
   * fetched, because the explanation is useful without it.
   */
  static void print(PrintWriter out, ApiClient apiClient, JsonNode explanation) {
    boolean isDeployment = explanation.has("deployment");
    if (!explanation.has("service") && !isDeployment) {
      return;
    }
    boolean failed =
        (explanation.path("state").asText() + explanation.path("reason"))
            .matches("(?s)failed.*|.*(non-zero exit|out of memory|health check).*");
    String access = explanation.path("output").asText("readable"); // or "denied", "removed"
    if (!access.equals("readable")) { // Do not try: the audit log would record the denial.
      if (failed && access.equals("denied")) {
        out.println("  Last output: " + PERMISSION_NEEDED);
      }
      return;
    }
    JsonNode output;
    try {
      output =
          apiClient.get(
              isDeployment
                  ? "/skep/v1/deployments/" + explanation.path("deployment").asText() + "/output"
                  : path(explanation.path("service").asText()));
    } catch (CommandFailed e) {
      if (failed && e.status() != NOT_FOUND) {
        out.println(
            "  Last output: " + (e.status() == FORBIDDEN ? PERMISSION_NEEDED : e.getMessage()));
      }
      return;
    }
    Optional<JsonNode> task = relevantTask(explanation, output.path("tasks"));
    if (task.isPresent()) {
      boolean isEarlier = isEarlierFailure(explanation, task.get(), failed);
      if (isEarlier) {
        out.println("  An earlier failure, which may be unrelated:");
      }
      boolean printedAll =
          TaskLines.print(
              out, "  ", task.get(), isEarlier ? MAX_LINES_OF_EARLIER_FAILURE : MAX_LINES);
      if (!isDeployment && (!printedAll || output.path("tasks").size() > 1)) {
        out.println("  More: skep output " + output.path("name").asText());
      }
    } else if (failed) {
      // The field "off" says why saving output is disabled.
      out.println("  Last output: " + output.path("off").asText("none is kept of this task"));
    }
  }

  /** Picks a task that failed during the deployment, or one that the explanation names. */
  private static Optional<JsonNode> relevantTask(JsonNode explanation, JsonNode tasks) {
    if (explanation.has("deployment")) {
      // "because" lists the causes of the deployment's state, newest first.
      List<Instant> times =
          explanation.path("because").valueStream().map(TaskOutputLines::time).toList();
      return tasks
          .valueStream()
          .filter(
              task ->
                  !time(task).isBefore(times.getLast()) && !time(task).isAfter(times.getFirst()))
          .findFirst();
    }
    boolean isService = explanation.path("subject").asText().matches("(service|stack) .*");
    boolean hasFailed = !isService && explanation.path("state").asText().equals("failed");
    return Stream.concat(
            Stream.of(explanation.at("/health/task")).filter(JsonNode::isTextual),
            explanation.path("tasks").valueStream())
        .limit(hasFailed ? 1 : Long.MAX_VALUE)
        .flatMap(id -> tasks.valueStream().filter(task -> task.path("task").equals(id)))
        .findFirst()
        .or(() -> tasks.valueStream().filter(_ -> isService).findFirst());
  }

  /** Whether the task's failure is unrelated to the reported problem, and so may mislead. */
  private static boolean isEarlierFailure(JsonNode explanation, JsonNode task, boolean failed) {
    String reason = explanation.path("reason").asText();
    boolean hasSameCause =
        (failed && reason.contains(task.path("error").asText()))
            || reason.contains("exited with code");
    return explanation.at("/health/state").isTextual()
        && !explanation.has("deployment")
        && !explanation.at("/health/task").equals(task.path("task"))
        && !hasSameCause;
  }

  private static Instant time(JsonNode entry) {
    return Instant.parse(entry.path("time").asText());
  }
}
