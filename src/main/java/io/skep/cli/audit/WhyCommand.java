package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.NameHints;
import io.skep.cli.doctor.NoLeaderHint;
import io.skep.cli.output.RevealOption;
import io.skep.cli.output.TimeText;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep why}: traces an object's state back to the command and user that caused it. */
@Command(
    name = "why",
    description = {
      "Explain the state of an object: what went wrong, who changed what, and what to do.",
      "With --json, print every event in the chain of causes."
    })
public final class WhyCommand implements Callable<Integer> {

  private static final List<String> UNHEALTHY_STATES = List.of("failing", "degraded");
  private static final int NOT_FOUND = 404;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption revealOption = new RevealOption();

  @Parameters(
      paramLabel = "ID",
      description =
          "the name or ID of a task (web.1), service, stack, node, container or other object, also of a"
              + " removed one, or the index of an event")
  String id = "";

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description =
          "task, service, stack, node, container, network, secret, config, volume or event (default: the kind with an exact name match,"
              + " else the first with a matching ID)")
  @Nullable String kind;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      JsonNode explanation = fetchExplanation(apiClient);
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(explanation.toPrettyString());
      } else {
        print(out, explanation);
        HttpsDomainLines.print(out, apiClient, explanation); // the status of their certificates
        TaskOutputLines.print(out, apiClient, explanation); // the last output of a failed task
        explanation.path("next").forEach(command -> out.println("  Next: " + command.asText()));
      }
      out.flush();
      apiClient.printReusedNameHint(id, spec.commandLine().getErr());
      return 0;
    }
  }

  private static void print(PrintWriter out, JsonNode explanation) {
    out.println(TimeText.localizeTimes(headline(explanation)));
    for (JsonNode line : explanation.path("because")) { // the chain of causes
      String time =
          TimeText.brief(line.path("time").asText(), Instant.now(), ZoneId.systemDefault());
      out.println("  " + time + "  " + TimeText.localizeTimes(line.path("text").asText()));
    }
  }

  private static String headline(JsonNode explanation) {
    String healthState = explanation.at("/health/state").asText();
    String state =
        explanation.path("state").asText().isEmpty()
            ? healthState
            : explanation.path("state").asText();
    String reason = explanation.path("reason").asText().replace('\n', ' ');
    String healthReason = explanation.at("/health/reason").asText().replace('\n', ' ');
    if (UNHEALTHY_STATES.contains(state) && !reason.contains(healthReason)) {
      reason = healthReason + "; " + reason; // An older daemon omits the health problem.
    } else if (reason.isEmpty() && healthState.equals("healthy")) {
      reason = "it is healthy";
    }
    return explanation.path("subject").asText()
        + (state.isEmpty() ? "" : ": " + state.toUpperCase(Locale.ROOT))
        + (reason.isEmpty() ? "" : "  " + reason);
  }

  private JsonNode fetchExplanation(ApiClient apiClient) {
    String path =
        "/skep/v1/why/"
            + UrlText.encode(kind == null ? "any" : kind)
            + "/"
            + UrlText.encode(id.replaceFirst("^/", ""));
    try {
      // "told" requests the readable explanation instead of the events.
      return apiClient.get(
          apiClientOptions.json ? path : revealOption.applyTo(path + "?told=true"));
    } catch (CommandFailed e) {
      if (e.status() != NOT_FOUND || kind != null) {
        throw NoLeaderHint.addTo(e);
      }
      String message = String.valueOf(e.getMessage());
      // Keep the daemon's closing remark "(what ...)", that old history is no longer retained.
      String retentionRemark =
          message.contains(" (what ") ? message.substring(message.lastIndexOf(" (what ")) : "";
      String hint = // The pattern is that of an API request's ID.
          id.matches("[0-9a-z]{8}-[0-9]+")
              ? "; for a request, use 'skep log --request'"
              : NameHints.forServiceOrStack(apiClient, id);
      throw new CommandFailed(
          "no task, service, stack, node, volume or container is called "
              + id
              + retentionRemark
              + hint,
          NOT_FOUND);
    }
  }
}
