package io.skep.cli.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.Table;
import io.skep.cli.output.Terminal;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code skep deployment}: the deployments that {@code skep deploy} has started. One with an
 * "operation" only stops, starts or restarts services.
 */
@Command(name = "deployment", description = "List, follow and cancel the deployments of stacks.")
public final class DeploymentCommands {
  private static final String DEPLOYMENT_HELP = "its ID, or a stack for its newest";

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Command(name = "ls", description = "List the latest deployments, the newest first.")
  int list(
      @Mixin ApiClientOptions api,
      @Parameters(paramLabel = "STACK", arity = "0..1", description = "only those of this stack")
          @Nullable String stack) {
    try (ApiClient client = api.connect()) {
      JsonNode all =
          client.get(
              DeploymentWatch.PATH + (stack == null ? "" : "?stack=" + UrlText.encode(stack)));
      api.print(spec, all, table(all)::print);
      return 0;
    }
  }

  private static Table table(Iterable<JsonNode> deployments) {
    Table table = new Table("ID", "STACK", "STARTED", "BY", "STATE", "COMMIT", "MESSAGE");
    for (JsonNode each : deployments) {
      table.add(
          shortId(each.path("id")),
          each.path("stack").asText(),
          TimeText.dateTime(each.path("startedAt").asText()),
          each.path("by").asText()
              + (each.has("approver") ? ", approved by " + each.path("approver").asText() : ""),
          DeploymentWatch.state(each),
          each.path("commit").asText().replaceFirst("^([0-9a-f]{12})[0-9a-f]+$", "$1"),
          (each.has("undoes") ? "(undoes " + shortId(each.path("undoes")) + ") " : "")
              + (each.has("operation") ? "(" + each.path("operation").asText() + ") " : "")
              + each.path("message").asText().lines().findFirst().orElse(""));
    }
    return table;
  }

  private static String shortId(JsonNode id) {
    return id.asText().substring(0, 12);
  }

  @Command(name = "show", description = "Show a deployment's status, and why it has failed.")
  int show(
      @Mixin ApiClientOptions api,
      @Parameters(paramLabel = "DEPLOYMENT", description = DEPLOYMENT_HELP) String idOrStack) {
    try (ApiClient client = api.connect()) {
      ObjectNode deployment = (ObjectNode) client.get(path(idOrStack));
      PrintWriter out =
          api.json ? new PrintWriter(Writer.nullWriter()) : spec.commandLine().getOut();
      table(List.of(deployment)).print(out);
      out.println();
      Table.of(deployment.path("services"), "name", "action", "state", "detail").print(out);
      out.println();
      new DeploymentWatch(client, out).printOutcome(deployment);
      api.print(spec, deployment, _ -> {});
      return 0;
    }
  }

  @Command(
      name = "watch",
      description = "Follow a deployment to its end, with the exit codes of 'skep deploy'.")
  int watch(
      @Mixin ApiClientOptions api,
      @Parameters(paramLabel = "DEPLOYMENT", description = DEPLOYMENT_HELP) String idOrStack) {
    try (ApiClient client = api.connect()) {
      JsonNode found = new DeploymentWatch(client, Terminal.textWriter(spec)).find(idOrStack);
      return DeploymentWatch.exitCode(follow(api, client, found));
    }
  }

  @Command(name = "cancel", description = "Stop a deployment, and roll it back.")
  int cancel(
      @Mixin Consent consent,
      @Mixin ApiClientOptions api,
      @Parameters(paramLabel = "DEPLOYMENT", description = DEPLOYMENT_HELP) String idOrStack,
      @Option(
              names = {"-m", "--message"},
              paramLabel = "TEXT",
              description = "why; kept in the log")
          @Nullable String message,
      @Option(
              names = "--no-rollback",
              description = "leave the stack as it is; this also stops a rollback")
          boolean noRollback) {
    try (ApiClient client = api.connect()) {
      String id = idOrStack;
      if (consent.needsPreview(WhenScripted.ACTS)) { // a script is not prompted
        JsonNode found = client.get(path(idOrStack));
        id = found.path("id").asText(); // A newer deployment may start during the prompt.
        table(List.of(found)).print(consent.previewWriter());
      }
      if (!consent.confirm(
          "stop the deployment if it is under way, and "
              + (noRollback ? "leave the stack as it is" : "roll it back"))) {
        return 0;
      }
      JsonNode finished =
          follow(
              api,
              client,
              client.post(
                  path(id) + "/cancel",
                  PlainJson.MAPPER
                      .createObjectNode()
                      .put("message", message)
                      .put("rollback", !noRollback)));
      return finished.path("state").asText().equals(noRollback ? "failed" : "rolled_back")
          ? 0
          : DeploymentWatch.exitCode(finished);
    }
  }

  private JsonNode follow(ApiClientOptions api, ApiClient client, JsonNode deployment) {
    JsonNode finished =
        new DeploymentWatch(client, Terminal.textWriter(spec))
            .awaitEnd(deployment.path("id").asText());
    api.print(spec, finished, _ -> {});
    return finished;
  }

  private static String path(String idOrStack) {
    return DeploymentWatch.PATH + "/" + UrlText.encode(idOrStack);
  }
}
