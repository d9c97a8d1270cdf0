package io.skep.cli.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.InScript;
import io.skep.cli.output.Table;
import io.skep.model.Release;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep upgrade}. */
@Command(
    name = "upgrade",
    description = "Show the versions of all nodes, finish an upgrade, or adopt new defaults.")
public final class UpgradeCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "0..1",
      paramLabel = "status|finish|defaults",
      description =
          "status (the default) shows the versions; finish turns new features on, after"
              + " which no node can be downgraded; defaults lists and adopts changed defaults")
  String step = "status";

  @Option(
      names = "--of",
      paramLabel = "VERSION",
      description = "with defaults: those of this release, such as 0.4.0, instead of the newest")
  String release = "";

  @Override
  public Integer call() {
    try (ApiClient api = options.connect()) {
      if (step.equals("defaults")) {
        return adopt(api);
      }
      if (!release.isEmpty()) {
        throw new CommandFailed("--of: " + release + " (expected: only with defaults)");
      }
      if (step.equals("finish") && consent.needsPreview(InScript.ACTS)) {
        print(api.get("/skep/v1/upgrade"), consent.text());
        if (!consent.allows("turn the new features on, after which no node can be downgraded")) {
          return 0;
        }
      }
      JsonNode status =
          switch (step) {
            case "status" -> api.get("/skep/v1/upgrade");
            case "finish" -> api.call(Request.Method.POST, "/skep/v1/upgrade/finish", "");
            default ->
                throw new CommandFailed(
                    "upgrade: " + step + " (expected: status, finish or defaults)");
          };
      options.print(spec, status, out -> print(status, out));
      return 0;
    }
  }

  private int adopt(ApiClient api) {
    JsonNode status = api.get("/skep/v1/upgrade");
    if (!status.has("defaults")) {
      throw new CommandFailed(
          "this manager has only its own defaults (expected: Skep 0.5.0 or later)");
    }
    String path = "/skep/v1/upgrade/defaults?release=" + UrlText.encode(release);
    JsonNode plan = api.call(Request.Method.POST, path + "&dryRun=true", "");
    PrintWriter text = consent.text();
    for (JsonNode change : plan.path("changes")) {
      text.println(change.path("subject").asText());
      text.println("  now:   " + change.path("now").asText());
      text.println("  then:  " + change.path("then").asText());
    }
    String to = plan.path("to").asText();
    String action = "give the swarm the defaults of Skep " + to;
    if (consent.dryRun) {
      options.print(
          spec, plan, out -> out.println("This would " + action + ". Nothing was changed."));
    } else if (plan.path("from").asText().equals(to)
        || consent.allows(action, InScript.ASKS_OR_FAILS)) {
      options.print(
          spec,
          api.call(Request.Method.POST, path, ""),
          out -> out.println("The swarm has the defaults of Skep " + to + "."));
    }
    return 0;
  }

  private static void print(JsonNode status, PrintWriter out) {
    Table.of(status.path("nodes"), "node", "role", "version", "format").print(out);
    int format = status.path("format").asInt();
    out.printf(
        "The swarm writes format %d. %s%n",
        format,
        format < status.path("newest").asInt() ? wayBack(status) : "The upgrade is finished.");
    status.path("suspended").forEach(each -> out.println(each.asText()));
    if (!status.path("newerDefaults").isEmpty()) {
      out.printf(
          "It keeps the defaults of Skep %s; 'skep upgrade defaults' shows the newer ones.%n",
          status.path("defaults").asText());
    }
  }

  private static String wayBack(JsonNode status) {
    String oldest = status.path("oldestVersion").asText();
    JsonNode closedBy = status.path("closedBy");
    if (oldest.isEmpty()) {
      return "This manager is too old to tell whether there is a way back: ask an upgraded one.";
    }
    return closedBy.isObject()
        ? ("There is no way back to Skep %s, which does not know event %d (%s). Skep %s can read"
                + " the swarm until you run 'skep upgrade finish'.")
            .formatted(
                Release.FIRST.version(),
                closedBy.path("index").asLong(),
                closedBy.path("feature").asText(),
                oldest)
        : "Nodes can go back until you run 'skep upgrade finish', as far as Skep " + oldest + ".";
  }
}
