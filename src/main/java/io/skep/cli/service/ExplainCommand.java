package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.network.ExplainNetworkCommand;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep explain}: shows why a task is on its node, or why it is not placed. */
@Command(
    name = "explain",
    description = "Show why each node was or was not chosen for a task, and the task's networks.",
    subcommands = {ExplainNetworkCommand.class})
public final class ExplainCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(
      paramLabel = "TASK",
      arity = "0..1",
      description = "a task (web.1 or an ID prefix), or a service for its newest task")
  String task = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    if (task.isEmpty()) {
      throw new CommandFailed("explain: a task or service is missing (see 'skep explain --help')");
    }
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode response = apiClient.get("/skep/v1/tasks/" + UrlText.encode(task) + "/explain");
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else {
        print(out, response);
      }
      out.flush();
      return 0;
    }
  }

  private static void print(PrintWriter out, JsonNode response) {
    out.printf(
        "%s: %s%s%n",
        response.path("name").asText(),
        response.path("state").asText().toUpperCase(Locale.ROOT),
        response.has("error")
            ? "  " + TimeText.localizeTimes(response.path("error").asText())
            : "");
    if (response.has("schedule")) {
      out.println(nextRun(response.path("schedule")));
    }
    out.println(
        response.path("source").asText().equals("journal")
            ? "The nodes when it was placed, "
                + TimeText.dateTime(response.at("/decision/time").asText())
            : "The nodes now:"); // the log has no placement decision to show
    printNodes(out, response);
    for (JsonNode network : response.path("networks")) {
      out.printf(
          "In network %s: %s%n",
          network.path("network").asText(),
          network.has("reason")
              ? network.path("reason").asText()
              : network.path("address").asText("no address"));
    }
  }

  private static String nextRun(JsonNode schedule) {
    return "Next run: %s, by the schedule '%s' in %s%s"
        .formatted(
            schedule.hasNonNull("nextRun")
                ? TimeText.dateTime(schedule.path("nextRun").asText())
                : "never",
            schedule.path("cron").asText(),
            schedule.path("timezone").asText(),
            schedule.path("overdue").asBoolean() ? "; it waits for the current run" : "");
  }

  private static void printNodes(PrintWriter out, JsonNode response) {
    Table table = new Table("NODE", "RANK", "SAME SERVICE", "ALL TASKS", "FAILURES", "WHY");
    for (JsonNode node : response.path("nodes")) {
      JsonNode ranking = node.path("ranking");
      table.add(
          name(node, response.path("nodes")),
          node.path("rank").asText("-"),
          ranking.path("tasksOfService").asText(),
          ranking.path("tasks").asText(),
          ranking.path("recentFailures").asText(),
          why(node));
    }
    table.print(out);
  }

  private static String shortId(String id) {
    return id.substring(0, Math.min(7, id.length()));
  }

  /** The node's hostname, with its id if another node has the same hostname. */
  private static String name(JsonNode node, JsonNode all) {
    int same = 0;
    for (JsonNode each : all) {
      same += each.path("hostname").equals(node.path("hostname")) ? 1 : 0;
    }
    String hostname = node.path("hostname").asText();
    return same > 1 ? hostname + " (" + shortId(node.path("id").asText()) + ")" : hostname;
  }

  private static String why(JsonNode node) {
    List<String> reasons = new ArrayList<>();
    for (JsonNode check : node.path("filters")) {
      if (!check.path("passes").asBoolean()) {
        reasons.add(check.path("reason").asText());
      }
    }
    if (reasons.isEmpty()) {
      reasons.add(node.path("chosen").asBoolean() ? "chosen" : "fits");
    }
    for (JsonNode spread : node.at("/ranking/spread")) {
      reasons.add(
          "%s=%s has %s"
              .formatted(
                  spread.path("preference").asText(),
                  spread.path("value").asText(),
                  spread.path("tasks").asText()));
    }
    return String.join("; ", reasons);
  }
}
