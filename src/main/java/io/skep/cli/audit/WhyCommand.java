package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.NameHints;
import io.skep.cli.doctor.NoLeader;
import io.skep.cli.output.Moment;
import io.skep.cli.output.RevealOption;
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

/**
 * {@code skep why}: traces the state of an object back to the command, and the user, that caused
 * it.
 */
@Command(
    name = "why",
    description = {
      "Explain the state of an object: what went wrong, who changed what, and what to do.",
      "With --json, print every event in the chain of causes."
    })
public final class WhyCommand implements Callable<Integer> {

  private static final List<String> TROUBLED = List.of("failing", "degraded");
  private static final int NOT_FOUND = 404;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption();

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
      JsonNode chain = chain(apiClient);
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(chain.toPrettyString());
      } else {
        print(out, chain);
        DomainLines.afterWhy(out, apiClient, chain);
        OutputLines.afterWhy(out, apiClient, chain);
        chain.path("next").forEach(command -> out.println("  Next: " + command.asText()));
      }
      out.flush();
      apiClient.noteNamesakes(id, spec.commandLine().getErr());
      return 0;
    }
  }

  private static void print(PrintWriter out, JsonNode story) {
    out.println(Moment.inSentence(headline(story)));
    for (JsonNode line : story.path("because")) {
      String time = Moment.brief(line.path("time").asText(), Instant.now(), ZoneId.systemDefault());
      out.println("  " + time + "  " + Moment.inSentence(line.path("text").asText()));
    }
  }

  private static String headline(JsonNode story) {
    String verdict = story.at("/health/state").asText();
    String state = story.path("state").asText().isEmpty() ? verdict : story.path("state").asText();
    String reason = story.path("reason").asText().replace('\n', ' ');
    String fault = story.at("/health/reason").asText().replace('\n', ' ');
    if (TROUBLED.contains(state) && !reason.contains(fault)) {
      reason = fault + "; " + reason; // An older daemon omits the health problem.
    } else if (reason.isEmpty() && verdict.equals("healthy")) {
      reason = "it is healthy";
    }
    return story.path("subject").asText()
        + (state.isEmpty() ? "" : ": " + state.toUpperCase(Locale.ROOT))
        + (reason.isEmpty() ? "" : "  " + reason);
  }

  private JsonNode chain(ApiClient apiClient) {
    String path =
        "/skep/v1/why/"
            + UrlText.encode(kind == null ? "any" : kind)
            + "/"
            + UrlText.encode(id.replaceFirst("^/", ""));
    try {
      return apiClient.get(apiClientOptions.json ? path : reveal.in(path + "?told=true"));
    } catch (CommandFailed e) {
      if (e.status() != NOT_FOUND || kind != null) {
        throw NoLeader.advised(e);
      }
      String said = String.valueOf(e.getMessage());
      // Keep the daemon's remark that part of the history is no longer retained.
      String lost = said.contains(" (what ") ? said.substring(said.lastIndexOf(" (what ")) : "";
      String hint =
          id.matches("[0-9a-z]{8}-[0-9]+")
              ? "; for a request, use 'skep log --request'"
              : NameHints.forServiceOrStack(apiClient, id);
      throw new CommandFailed(
          "no task, service, stack, node, volume or container is called " + id + lost + hint,
          NOT_FOUND);
    }
  }
}
