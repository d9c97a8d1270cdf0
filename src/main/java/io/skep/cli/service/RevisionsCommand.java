package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.Paths;
import io.skep.cli.output.Moment;
import io.skep.cli.output.Table;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep revisions}: lists all specs that a service has had. */
@Command(
    name = "revisions",
    description = "List the revisions of a service: who changed what and when, and the outcome.")
public final class RevisionsCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();

  @Parameters(
      paramLabel = "SERVICE",
      description = "the service's name or ID; a removed service needs its full ID")
  String service = "";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    try (ApiClient apiClient =
        ApiClient.at(apiClientOptions.uri(System.getenv()), System.getenv())) {
      String path = "/skep/v1/services/" + Paths.part(service) + "/revisions";
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        apiClient.print(path, out);
      } else {
        Table table = new Table("REVISION", "TIME", "BY", "HOW", "ROLLOUT", "WHAT CHANGED");
        apiClient.forEach(path, revision -> add(table, revision));
        table.print(out);
      }
      out.flush();
      return 0;
    }
  }

  private static void add(Table table, JsonNode revision) {
    table.add(
        revision.path("revision").asText(),
        Moment.whole(revision.path("time").asText()),
        who(revision.path("principal").asText()),
        how(revision),
        rollout(revision),
        revision.path("changed").asText());
  }

  /** How the rollout of the revision went. */
  private static String rollout(JsonNode revision) {
    String state = revision.at("/updateStatus/State").asText("-");
    boolean ended = !revision.has("sameAs") && state.equals("rollback_started");
    return ended ? "rolled back" : state.replace('_', ' ');
  }

  /** The name within a principal: {@code root} for {@code user:root(0)@ID}. */
  private static String who(String principal) {
    return principal.replaceFirst("^[a-z]+:", "").replaceFirst("@[^@.]*$", "").replace("(0)", "");
  }

  private static String how(JsonNode revision) {
    return revision.has("sameAs")
        ? "back to " + revision.path("sameAs").asText()
        : revision.path("origin").asText().replace('_', ' ');
  }
}
