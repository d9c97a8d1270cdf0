package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.NameHints;
import io.skep.cli.output.TaskLines;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep output}: shows or removes the last output of a service's failed tasks. */
@Command(
    name = "output",
    description = {
      "Show the last lines of failed tasks, even if their containers and nodes are gone.",
      "With --remove, destroy them on all managers."
    })
public final class OutputCommand implements Callable<Integer> {
  private static final int NOT_FOUND = 404;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(paramLabel = "ID", description = "the name or ID of a service, or of a task (web.1)")
  String id = "";

  @Option(names = "--remove", description = "remove all that is kept of the service")
  boolean remove;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    if (id.isEmpty()) {
      throw new CommandFailed("ID is empty (expected: a service or a task)");
    }
    try (ApiClient apiClient = apiClientOptions.connect()) {
      PrintWriter out = spec.commandLine().getOut();
      JsonNode response =
          remove
              ? apiClient.call(Request.Method.DELETE, TaskOutputLines.path(UrlText.encode(id)), "")
              : fetchOutput(apiClient);
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else if (remove) {
        printRemoval(out, response);
      } else {
        print(out, response);
      }
      out.flush();
      return 0;
    }
  }

  private JsonNode fetchOutput(ApiClient apiClient) {
    boolean isTaskName = id.indexOf('.') > 0; // Service names contain no dots.
    String service = isTaskName ? id.substring(0, id.indexOf('.')) : id;
    try {
      JsonNode output = apiClient.get(TaskOutputLines.path(UrlText.encode(service)));
      return isTaskName ? filterTasks(output, this::matchesArgument) : output;
    } catch (CommandFailed e) {
      if (isTaskName || e.status() != NOT_FOUND) {
        throw e;
      }
      return fetchTaskOutput(apiClient);
    }
  }

  /**
   * Whether the argument names this task. Its form is {@code SERVICE.POSITION[.TASK_ID]}, where the
   * position is a slot number, or for a task without a slot a node ID, a hostname or 0. The task ID
   * may also follow in parentheses, and an {@code @} suffix after it is ignored.
   */
  private boolean matchesArgument(JsonNode task) {
    String[] nameParts = task.path("name").asText().split("\\.", 3);
    String suffix = id.substring(id.indexOf('.') + 1).replaceFirst(" \\((\\w+)\\)$", ".$1");
    boolean hasSlot = nameParts[1].matches("\\d+");
    return (hasSlot
            ? Stream.of(nameParts[1])
            : Stream.of(nameParts[1], "0", task.path("hostname").asText()))
        .anyMatch(
            position ->
                suffix.equals(position)
                    || (suffix.startsWith(position + ".")
                        && task.path("task")
                            .asText()
                            .startsWith(
                                suffix.substring(position.length() + 1).replaceFirst("@.*", ""))));
  }

  /** Finds a task by ID through the API of "skep why"; {@code told} requests its summary form. */
  private JsonNode fetchTaskOutput(ApiClient apiClient) {
    JsonNode explanation;
    try {
      explanation = apiClient.get("/skep/v1/why/any/" + UrlText.encode(id) + "?told=true");
    } catch (CommandFailed e) {
      throw e.status() == NOT_FOUND
          ? new CommandFailed(
              "no service or task is called " + id + NameHints.forServiceOrStack(apiClient, id),
              NOT_FOUND)
          : e;
    }
    if (!explanation.has("service")) {
      throw new CommandFailed("no service or task is called " + id, NOT_FOUND);
    }
    if (explanation.path("output").asText().equals("removed")) {
      throw new CommandFailed(id + ": the service is removed, and its output with it");
    }
    return filterTasks(
        apiClient.get(TaskOutputLines.path(explanation.path("service").asText(UrlText.encode(id)))),
        task -> task.path("task").equals(explanation.path("tasks").path(0)));
  }

  private static JsonNode filterTasks(JsonNode output, Predicate<JsonNode> filter) {
    List<JsonNode> tasks = output.path("tasks").valueStream().filter(filter).toList();
    ((ObjectNode) output).putArray("tasks").addAll(tasks);
    return output;
  }

  private void print(PrintWriter out, JsonNode output) {
    List<JsonNode> tasks = output.path("tasks").valueStream().toList();
    // The field "off" has the reason if saving output is turned off.
    if (tasks.isEmpty()) {
      out.println(id + ": " + output.path("off").asText("no output of a failed task is kept"));
    }
    for (JsonNode task : tasks.reversed()) {
      var _ = TaskLines.print(out, "", task, Integer.MAX_VALUE);
    }
  }

  private static void printRemoval(PrintWriter out, JsonNode response) {
    int tasks = response.path("removed").asInt();
    out.println("Removed the output of " + tasks + (tasks == 1 ? " task." : " tasks."));
    for (JsonNode manager : response.path("pending")) { // those that still have a copy
      out.println(
          "Manager " + manager.asText() + " does not answer; it removes its copy when it is back.");
    }
  }
}
