package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Moment;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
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

  private static final List<String> KINDS = List.of("task", "service", "node", "container");
  private static final int NOT_FOUND = 404;
  private static final int UNAVAILABLE = 503;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(
      paramLabel = "ID",
      description = "the name or ID of a task (web.1), service, node or container")
  String id = "";

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description =
          "task, service, node or container (default: the kind with an exact name match,"
              + " else the first with a matching ID)")
  @Nullable String kind;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient =
        ApiClient.at(apiClientOptions.uri(System.getenv()), System.getenv())) {
      JsonNode chain = chain(apiClient);
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(chain.toPrettyString());
      } else {
        print(out, chain);
        OutputLines.afterWhy(out, apiClient, chain);
      }
      out.flush();
      return 0;
    }
  }

  private static void print(PrintWriter out, JsonNode story) {
    String state = story.path("state").asText().toUpperCase(Locale.ROOT);
    String reason = story.path("reason").asText();
    out.println(
        story.path("subject").asText()
            + (state.isEmpty() ? "" : ": " + state)
            + (reason.isEmpty() ? "" : "  " + reason));
    for (JsonNode line : story.path("because")) {
      String time = Moment.brief(line.path("time").asText(), Instant.now(), ZoneId.systemDefault());
      out.println("  " + time + "  " + line.path("text").asText());
    }
    for (JsonNode command : story.path("next")) {
      out.println("  Next: " + command.asText());
    }
  }

  private JsonNode chain(ApiClient apiClient) {
    String encoded = URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20");
    List<String> kinds = kind == null ? kinds(apiClient, encoded) : List.of(kind);
    for (String candidate : kinds) {
      try {
        String path = "/skep/v1/why/" + candidate + "/" + encoded;
        return apiClient.get(apiClientOptions.json ? path : path + "?told=true");
      } catch (CommandFailed e) {
        if (e.status() != NOT_FOUND || kind != null) {
          throw e;
        }
      }
    }
    throw new CommandFailed("no task, service, node or container is called " + id, NOT_FOUND);
  }

  /** A short name, such as db, may also be the start of some task's id. */
  private List<String> kinds(ApiClient apiClient, String encoded) {
    if (isNamed(apiClient, "/services/" + encoded, "/Spec/Name")) {
      return List.of("service");
    }
    return isNamed(apiClient, "/nodes/" + encoded, "/Description/Hostname")
        ? List.of("node")
        : KINDS;
  }

  private boolean isNamed(ApiClient apiClient, String path, String field) {
    try {
      return apiClient.get(path).at(field).asText().equals(id);
    } catch (CommandFailed e) {
      if (e.status() == UNAVAILABLE) {
        throw e; // Each further question would wait for a leader again.
      }
      return false;
    }
  }
}
