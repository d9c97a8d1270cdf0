package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.ApprovalNote;
import io.skep.model.UrlText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep promote}: accepts an update's canary tasks, so that the update replaces the rest. */
@Command(
    name = "promote",
    description = "Accept the canaries of an update, so that it replaces the old tasks.")
public final class PromoteCommand implements Runnable {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "SERVICE", arity = "0..1", description = "the service's name or ID")
  String service = "";

  @Option(
      names = "--stack",
      paramLabel = "NAME",
      description = "promote all services of this stack whose canaries wait")
  String stack = "";

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "refuse if the service's canaries are not those of this revision")
  @Nullable Long revision;

  @Override
  public void run() {
    if (service.isEmpty() == stack.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "expected: either SERVICE or --stack NAME");
    }
    if (revision != null && service.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--revision is for one service, not for --stack");
    }
    String object =
        stack.isEmpty() ? "services/" + UrlText.encode(service) : "stacks/" + UrlText.encode(stack);
    String path =
        "/skep/v1/" + object + "/promote" + (revision == null ? "" : "?revision=" + revision);
    try (ApiClient api = options.streamingClient()) {
      if (consent.needsPreview(WhenScripted.ACTS)) { // a script is not asked
        JsonNode plan =
            api.post(
                path + (revision == null ? "?" : "&") + "dryRun=true",
                PlainJson.MAPPER.createObjectNode());
        print(consent.previewWriter(), plan, "would replace the old tasks");
        if (!consent.isConfirmed("Promote?", WhenScripted.ACTS)) {
          options.print(spec, plan, _ -> {});
          return;
        }
      }
      JsonNode result = api.post(path, PlainJson.MAPPER.createObjectNode());
      options.print(spec, result, out -> print(out, result, "is promoted"));
    }
  }

  private static void print(PrintWriter out, JsonNode response, String effect) {
    for (JsonNode each : response.path("promoted")) {
      out.printf(
          "%s: revision %s %s%n",
          each.path("name").asText(), each.path("revision").asText(), effect);
    }
    ApprovalNote.print(out, response);
  }
}
