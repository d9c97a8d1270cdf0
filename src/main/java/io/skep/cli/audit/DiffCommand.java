package io.skep.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.PastMoment;
import io.skep.cli.output.RevealOption;
import io.skep.cli.output.Table;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.ZoneId;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep diff}: shows how the swarm's state differs between two points in time. */
@Command(
    name = "diff",
    description =
        "Show how nodes, services, tasks and other objects differ between two points in time.")
public final class DiffCommand implements Callable<Integer> {
  private static final String FROM_HELP = "the first point in time: " + PastMoment.FORMATS_HELP;

  @Mixin private final ApiClientOptions apiClientOptions = new ApiClientOptions();
  @Mixin private final RevealOption reveal = new RevealOption(); // --reveal unmasks credentials

  @Option(names = "--from", paramLabel = "WHEN", required = true, description = FROM_HELP)
  String from = "";

  @Option(
      names = "--to",
      paramLabel = "WHEN",
      description = "the second point in time, in the same forms (default: now)")
  @Nullable String to;

  @Option(names = "--service", paramLabel = "NAME", description = "only this service and its tasks")
  @Nullable String service;

  @Option(names = "--node", paramLabel = "NAME", description = "only this node and its tasks")
  @Nullable String node;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Clock clock = Clock.system(ZoneId.systemDefault());

  @Override
  public Integer call() {
    try (ApiClient apiClient = apiClientOptions.connect()) {
      StringBuilder path = new StringBuilder("/skep/v1/diff?from=");
      // A time such as 14:00 is rounded, so cover it from its start to its end.
      path.append(UrlText.encode(PastMoment.startOf(from, clock)));
      LogCommand.appendParameter(path, "to", to == null ? null : PastMoment.endOf(to, clock));
      LogCommand.appendParameter(path, "service", service);
      LogCommand.appendParameter(path, "node", node);
      JsonNode response = apiClient.get(reveal.applyTo(path.toString()));
      PrintWriter out = spec.commandLine().getOut();
      if (apiClientOptions.json) {
        out.println(response.toPrettyString());
      } else if (response.path("changes").isEmpty()) {
        out.println("no difference");
      } else {
        Table table = new Table("WHAT", "NAME", "HOW", "DIFFERENCE");
        for (JsonNode change : response.path("changes")) {
          table.add(
              change.path("kind").asText(),
              change.path("name").asText(),
              change.path("how").asText(),
              change.path("changed").asText());
        }
        table.print(out);
      }
      out.flush();
      return 0;
    }
  }
}
