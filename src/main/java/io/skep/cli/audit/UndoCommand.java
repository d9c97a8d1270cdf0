package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.ArchiveEnd;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.ServerSentEvents;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.deploy.RollbackOption;
import io.skep.cli.deploy.RolloutOptions;
import io.skep.cli.output.RevealOption;
import io.skep.cli.output.Table;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep undo}: reverts the changes of earlier requests. */
@Command(
    name = "undo",
    description = {
      "Revert the changes of earlier requests, and keep all other changes.",
      "Without a REQUEST, list the requests of the past day."
    })
public final class UndoCommand implements Callable<Integer> {
  private static final int BAD_REQUEST = 400;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Mixin private final RevealOption reveal = new RevealOption();

  @Mixin private final RolloutOptions rollout = new RolloutOptions();
  @Mixin private final RollbackOption rollback = new RollbackOption();

  @Parameters(
      paramLabel = "REQUEST",
      arity = "0..*",
      description = "the IDs of the requests, as this command lists them")
  List<String> requests = List.of();

  @Option(
      names = "--stack",
      paramLabel = "NAME",
      description =
          "the last 'skep deploy', 'docker stack deploy' or 'docker stack rm' of this stack")
  List<String> stacks = List.of();

  @Option(names = "--no-fold", description = "list each request for a stack on a line of its own")
  boolean expandStacks;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    try (ApiClient apiClient = apiClientOptions.connect()) {
      int exit = requests.isEmpty() && stacks.isEmpty() ? list(apiClient) : undo(apiClient, out);
      out.flush();
      return exit;
    }
  }

  private int list(ApiClient apiClient) throws IOException {
    String since = Long.toString(System.currentTimeMillis() / 1000 - 24 * 3600);
    // Archived events cannot be undone.
    long after = ArchiveEnd.of(apiClient).map(ArchiveEnd::index).orElse(0L);
    String path =
        // "commands" selects what users did; "told" adds a readable summary to each event.
        "/skep/v1/events?commands=true&told=true&since="
            + since
            + (after == 0 ? "" : "&after=" + after);
    UndoList list =
        new UndoList(
            expandStacks ? MissingNode.getInstance() : stackOperations(apiClient, since),
            UndoList.deployments(apiClient));
    try (Response response = apiClient.open(reveal.applyTo(path))) {
      ServerSentEvents.read(
          response.getBody(), (id, data) -> list.add(ServerSentEvents.json(data)));
    }
    apiClientOptions.print(
        spec,
        list.json(),
        Table.of(list.truncatedLines(), "request", "time", "by", "what", "change")::print);
    return 0;
  }

  private static JsonNode stackOperations(ApiClient apiClient, String since) {
    try {
      return apiClient.get("/skep/v1/undo?since=" + since).path("stacks");
    } catch (CommandFailed e) {
      if (e.status() == BAD_REQUEST) {
        return MissingNode.getInstance(); // The daemon runs an older release.
      }
      throw e;
    }
  }

  private int undo(ApiClient apiClient, PrintWriter out) throws IOException {
    String query =
        Stream.concat(
                requests.stream().map(id -> "request=" + UrlText.encode(id)),
                stacks.stream().map(name -> "stack=" + UrlText.encode(name)))
            .collect(Collectors.joining("&"));
    JsonNode plan = apiClient.get(reveal.applyTo("/skep/v1/undo?" + query));
    // A request that was a deployment is undone by a new deployment, which this command follows.
    if (plan.at("/steps/0/kind").asText().equals("deployment")) {
      return rollout.run(
          spec,
          apiClientOptions,
          reveal,
          new RolloutOptions.Target(
              plan.at("/steps/0/name").asText(), plan.at("/steps/0/path").asText()),
          rollback.addTo(PlainJson.MAPPER.createObjectNode()),
          consent);
    }
    if (apiClientOptions.json) {
      out.println(plan.toPrettyString());
    } else {
      for (JsonNode command : plan.path("stacks")) {
        out.printf(
            "To undo %s, the stack %s of %s:%n",
            command.path("id").asText(),
            command.path("action").asText(),
            TimeText.dateTime(command.path("time").asText()));
      }
      plan.path("notes").forEach(note -> out.println(note.asText()));
      plan.path("steps").forEach(step -> out.println(describe(step)));
    }
    if (!plan.path("conflicts").isEmpty()) {
      if (!apiClientOptions.json) {
        plan.path("conflicts").forEach(each -> out.println("conflict: " + each.asText()));
      }
      out.flush();
      throw new CommandFailed("nothing was done, because of conflicts");
    }
    if (plan.path("steps").isEmpty()) {
      out.println(
          "nothing to do: it has been undone already, or it was a run, a scaling or a rebalance,"
              + " which cannot be undone");
    } else if (consent.isConfirmed("Undo?", WhenScripted.PREVIEWS)) { // scripts need --yes
      runSteps(apiClient, plan.path("steps"));
      out.println("done");
    }
    return 0;
  }

  private static String describe(JsonNode step) {
    String changed = step.path("changed").asText();
    return "%s %s %s%s"
        .formatted(
            step.path("action").asText(),
            step.path("kind").asText(),
            step.path("name").asText(),
            changed.isEmpty() ? "" : ": " + changed);
  }

  /** Sends each step's request. A re-created object gets a new ID, which later steps then use. */
  private static void runSteps(ApiClient apiClient, JsonNode steps) throws IOException {
    Map<String, String> newIds = new HashMap<>();
    for (JsonNode step : steps) {
      String body = step.path("body").toString();
      for (Map.Entry<String, String> id : newIds.entrySet()) {
        body = body.replace(id.getKey(), id.getValue());
      }
      Request.Method method = Request.Method.valueOf(step.path("method").asText());
      try (Response response = apiClient.send(method, step.path("path").asText(), body)) {
        if (step.path("action").asText().equals("create")) {
          JsonNode created = PlainJson.MAPPER.readTree(response.getBody());
          String id = created.path("ID").asText(created.path("Id").asText());
          newIds.put(step.path("id").asText(), id);
        }
      } catch (CommandFailed e) {
        throw new CommandFailed(
            describe(step)
                + ": "
                + e.getMessage()
                + (step.equals(steps.get(0)) ? "" : "; the steps before are done"));
      }
    }
  }
}
