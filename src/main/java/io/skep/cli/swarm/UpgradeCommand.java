package io.skep.cli.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.hosts.MaintenanceOptions;
import io.skep.cli.hosts.NodeUpgrades;
import io.skep.cli.hosts.PackageOptions;
import io.skep.cli.output.Table;
import io.skep.model.Release;
import io.skep.model.UrlText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep upgrade}: shows node versions, and upgrades the nodes, data format and defaults. */
@Command(
    name = "upgrade",
    description =
        "Upgrade the nodes over SSH, show their versions, finish an upgrade, or adopt new defaults.")
public final class UpgradeCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();

  @Mixin private final PackageOptions packages = new PackageOptions();
  @Mixin private final MaintenanceOptions maintenance = new MaintenanceOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "status|nodes|finish|defaults",
      description =
          "show the versions (default), install a package on each host in turn, turn new features on"
              + " and rule out a downgrade, or list and adopt changed defaults")
  String step = "status";

  @Parameters(
      index = "1..*",
      paramLabel = "NODE",
      description = "with nodes: only these (default: all)")
  List<String> nodes = new ArrayList<>();

  @Option(
      names = "--of",
      paramLabel = "VERSION",
      description = "with defaults: those of this release, such as 0.4.0, instead of the newest")
  String release = "";

  @Override
  public Integer call() {
    if (!release.isEmpty() && !step.equals("defaults")) {
      throw new CommandFailed("--of: " + release + " (expected: only with defaults)");
    }
    if (step.equals("nodes")) {
      return new NodeUpgrades(spec, options, consent, packages, maintenance).run(nodes);
    }
    if (packages.hasAnyOption() || !nodes.isEmpty()) {
      throw new CommandFailed(
          "a package or a node with " + step + " (expected: skep upgrade nodes)");
    }
    try (ApiClient api = options.connect()) {
      if (step.equals("defaults")) {
        return adoptDefaults(api);
      }
      if (step.equals("finish") && consent.needsPreview(WhenScripted.ACTS)) { // not in scripts
        print(api.get("/skep/v1/upgrade"), consent.previewWriter());
        if (!consent.confirm("turn the new features on, after which no node can be downgraded")) {
          return 0;
        }
      }
      JsonNode status =
          switch (step) {
            case "status" -> api.get("/skep/v1/upgrade");
            case "finish" -> api.call(Request.Method.POST, "/skep/v1/upgrade/finish", "");
            default ->
                throw new CommandFailed(
                    "upgrade: " + step + " (expected: status, nodes, finish or defaults)");
          };
      options.print(spec, status, out -> print(status, out));
      return 0;
    }
  }

  private int adoptDefaults(ApiClient api) {
    JsonNode status = api.get("/skep/v1/upgrade");
    if (!status.has("defaults")) {
      throw new CommandFailed(
          "this manager has only its own defaults (expected: Skep 0.5.0 or later)");
    }
    String path = "/skep/v1/upgrade/defaults?release=" + UrlText.encode(release);
    JsonNode plan = api.call(Request.Method.POST, path + "&dryRun=true", "");
    PrintWriter text = consent.previewWriter();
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
        || consent.confirm(action, WhenScripted.ASKS_OR_FAILS)) {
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
        format < status.path("newest").asInt()
            ? describeDowngrade(status)
            : "The upgrade is finished.");
    status.path("suspended").forEach(each -> out.println(each.asText())); // paused features
    if (!status.path("newerDefaults").isEmpty()) {
      out.printf(
          "It keeps the defaults of Skep %s; 'skep upgrade defaults' shows the newer ones.%n",
          status.path("defaults").asText());
    }
  }

  private static String describeDowngrade(JsonNode status) {
    String oldest = status.path("oldestVersion").asText();
    // The first event that prevents a downgrade, if there is one.
    JsonNode closedBy = status.path("closedBy");
    if (oldest.isEmpty()) {
      return "This manager is too old to tell whether there is a way back: ask an upgraded one.";
    }
    return closedBy.isObject()
        ? ("There is no way back to Skep %s, which does not know event %d (%s). Skep %s can read"
                + " the swarm until you run 'skep upgrade finish'.")
            .formatted(
                Release.V0_1.version(),
                closedBy.path("index").asLong(),
                closedBy.path("feature").asText(),
                oldest)
        : "Nodes can go back until you run 'skep upgrade finish', as far as Skep " + oldest + ".";
  }
}
