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
      JsonNode answer =
          remove
              ? apiClient.call(Request.Method.DELETE, OutputLines.path(UrlText.encode(id)), "")
              : kept(apiClient);
      if (apiClientOptions.json) {
        out.println(answer.toPrettyString());
      } else if (remove) {
        printRemoval(out, answer);
      } else {
        print(out, answer);
      }
      out.flush();
      return 0;
    }
  }

  private JsonNode kept(ApiClient apiClient) {
    boolean isTaskName = id.indexOf('.') > 0; // Service names contain no dots.
    String service = isTaskName ? id.substring(0, id.indexOf('.')) : id;
    try {
      JsonNode kept = apiClient.get(OutputLines.path(UrlText.encode(service)));
      return isTaskName ? only(kept, this::isNamed) : kept;
    } catch (CommandFailed e) {
      if (isTaskName || e.status() != NOT_FOUND) {
        throw e;
      }
      return ofTask(apiClient);
    }
  }

  /**
   * Whether the argument names this task. Its form is {@code SERVICE.POSITION[.TASK_ID]}, where the
   * position is a slot number, or for a task without a slot a node ID, a hostname or 0.
   */
  private boolean isNamed(JsonNode task) {
    String[] own = task.path("name").asText().split("\\.", 3);
    String asked = id.substring(id.indexOf('.') + 1).replaceFirst(" \\((\\w+)\\)$", ".$1");
    boolean hasSlot = own[1].matches("\\d+");
    return (hasSlot ? Stream.of(own[1]) : Stream.of(own[1], "0", task.path("hostname").asText()))
        .anyMatch(
            place ->
                asked.equals(place)
                    || (asked.startsWith(place + ".")
                        && task.path("task")
                            .asText()
                            .startsWith(
                                asked.substring(place.length() + 1).replaceFirst("@.*", ""))));
  }

  /** Fetches the output for an argument that is not a service, by resolving it with "why". */
  private JsonNode ofTask(ApiClient apiClient) {
    JsonNode story;
    try {
      story = apiClient.get("/skep/v1/why/any/" + UrlText.encode(id) + "?told=true");
    } catch (CommandFailed e) {
      throw e.status() == NOT_FOUND
          ? new CommandFailed(
              "no service or task is called " + id + NameHints.forServiceOrStack(apiClient, id),
              NOT_FOUND)
          : e;
    }
    if (!story.has("service")) {
      throw new CommandFailed("no service or task is called " + id, NOT_FOUND);
    }
    if (story.path("output").asText().equals("removed")) {
      throw new CommandFailed(id + ": the service is removed, and its output with it");
    }
    return only(
        apiClient.get(OutputLines.path(story.path("service").asText(UrlText.encode(id)))),
        task -> task.path("task").equals(story.path("tasks").path(0)));
  }

  private static JsonNode only(JsonNode kept, Predicate<JsonNode> wanted) {
    List<JsonNode> tasks = kept.path("tasks").valueStream().filter(wanted).toList();
    ((ObjectNode) kept).putArray("tasks").addAll(tasks);
    return kept;
  }

  private void print(PrintWriter out, JsonNode kept) {
    List<JsonNode> tasks = kept.path("tasks").valueStream().toList();
    if (tasks.isEmpty()) {
      out.println(id + ": " + kept.path("off").asText("no output of a failed task is kept"));
    }
    for (JsonNode task : tasks.reversed()) {
      var _ = TaskLines.print(out, "", task, Integer.MAX_VALUE);
    }
  }

  private static void printRemoval(PrintWriter out, JsonNode answer) {
    int tasks = answer.path("removed").asInt();
    out.println("Removed the output of " + tasks + (tasks == 1 ? " task." : " tasks."));
    for (JsonNode manager : answer.path("pending")) {
      out.println(
          "Manager " + manager.asText() + " does not answer; it removes its copy when it is back.");
    }
  }
}
