package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.InScript;
import io.skep.cli.hosts.PackageOptions.Prepared;
import io.skep.cli.output.Table;
import io.skep.membership.hosts.HostFacts;
import io.skep.membership.hosts.ListedNode;
import io.skep.membership.hosts.UpkeepOrder;
import io.skep.model.Feature;
import io.skep.model.Release;
import io.skep.model.spec.DataPolicy;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine.Model.CommandSpec;

/** {@code skep upgrade nodes}: installs a package host by host, while containers keep running. */
public record NodeUpgrades(
    CommandSpec spec,
    ApiClientOptions options,
    Consent consent,
    PackageOptions packages,
    UpkeepOptions upkeepOptions) {

  /** Upgrades the named nodes, or all nodes if the list is empty. */
  public int run(List<String> names) {
    packages.load();
    try (Upkeep upkeep = new Upkeep(options, upkeepOptions, consent.text())) {
      List<ListedNode> named = upkeep.choose(names);
      List<HostFacts> inspected = Waiting.sideBySide(named, node -> upkeep.host(node).inspect());
      Map<String, HostFacts> facts = new HashMap<>();
      IntStream.range(0, named.size()).forEach(i -> facts.put(named.get(i).id(), inspected.get(i)));
      Function<ListedNode, HostFacts> factsOf =
          node -> Objects.requireNonNull(facts.get(node.id()));
      named.forEach(node -> requirePossible(node, factsOf.apply(node)));
      List<ListedNode> chosen =
          named.stream()
              .filter(
                  node -> node.isUnderMaintenance() || !packages.isInstalledOn(factsOf.apply(node)))
              .toList();
      if (!chosen.isEmpty()) {
        printPlan(upkeep, chosen, factsOf);
        if (!consent.isGiven("Upgrade them?", InScript.ASKS_OR_FAILS)) {
          options.print(spec, upkeep.json(chosen, true), _ -> {});
          return 0;
        }
      }
      List<ListedNode> done = chosen.isEmpty() ? chosen : upgrade(upkeep, chosen, factsOf);
      JsonNode status = upkeep.managers().get("/skep/v1/upgrade");
      options.print(spec, upkeep.json(done, consent.dryRun), out -> printEnd(out, done, status));
      return 0;
    }
  }

  private void requirePossible(ListedNode node, HostFacts host) {
    if (host.has("other-skep")) {
      throw new CommandFailed(
          node.name() + " has not got Skep from the Debian package; upgrade it by hand");
    }
    if (host.get("skep").equals(Release.FIRST.version())) {
      throw new CommandFailed(
          node.name() + " has Skep 0.1.0, which needs the procedure in the manual");
    }
    packages
        .obstacle(host)
        .ifPresent(
            why -> {
              throw new CommandFailed(why);
            });
  }

  private void printPlan(
      Upkeep upkeep, List<ListedNode> chosen, Function<ListedNode, HostFacts> facts) {
    upkeep.say(
        "Plan to upgrade the nodes of the context %s, in this order:".formatted(upkeep.context()));
    Table table = new Table("NODE", "HOST", "HAS", "GETS");
    chosen.forEach(
        node ->
            table.add(
                node.name() + (node.isLeader() ? " (leader)" : ""),
                upkeep.host(node).login(),
                facts.apply(node).get("skep"),
                packages.describe(facts.apply(node))));
    table.print(consent.text());
    upkeep.say("The swarm is backed up first. Containers keep running.");
    upkeep.printWarnings(chosen);
  }

  /** Downloads the package to all hosts before any daemon stops. Returns the upgraded nodes. */
  private List<ListedNode> upgrade(
      Upkeep upkeep, List<ListedNode> chosen, Function<ListedNode, HostFacts> facts) {
    packages.build(chosen.stream().map(facts).toList(), upkeep::say);
    upkeep.say("Bringing the package to the hosts");
    Map<String, Prepared> prepared = new HashMap<>();
    List<Prepared> all =
        Waiting.sideBySide(chosen, node -> packages.prepare(upkeep.host(node), facts.apply(node)));
    IntStream.range(0, all.size()).forEach(i -> prepared.put(chosen.get(i).id(), all.get(i)));
    int format = upkeep.managers().get("/skep/v1/upgrade").path("format").asInt();
    for (Prepared each : all) {
      if (each.release().format() < Math.max(format, Release.THIRD.format())) {
        throw new CommandFailed(
            "nothing was installed: this swarm cannot go back to Skep %s; see skep upgrade"
                .formatted(each.version()));
      }
    }
    Function<ListedNode, Prepared> packageOf =
        node -> Objects.requireNonNull(prepared.get(node.id()));
    List<ListedNode> due =
        chosen.stream()
            .filter(
                node ->
                    node.isUnderMaintenance()
                        || !packageOf.apply(node).isInstalledOn(facts.apply(node)))
            .toList();
    if (due.stream().anyMatch(node -> !node.isUnderMaintenance())) {
      new SwarmBackups(upkeep.context(), upkeep::say).makeOne(upkeep.managers().current());
    }
    upkeep.inTurn(
        due, node -> install(upkeep, node, packageOf.apply(node), facts.apply(node)), _ -> {});
    return due;
  }

  private static void install(Upkeep upkeep, ListedNode node, Prepared prepared, HostFacts before) {
    RemoteHost host = upkeep.host(node);
    List<String> services =
        upkeep.tasks(node).map(task -> task.path("ServiceID").asText()).distinct().toList();
    boolean knowsMaintenance =
        upkeep
            .managers()
            .get("/skep/v1/upgrade")
            .path("nodes")
            .valueStream()
            .filter(it -> it.path("role").asText().equals("manager"))
            .allMatch(it -> Feature.MAINTENANCE.isIn(it.path("format").asInt()));
    // No labels are needed if the quorum is lost, because no task is rescheduled then.
    boolean needsLabels =
        !knowsMaintenance
            && !(node.isManager() && UpkeepOrder.pausesCommands(upkeep.managers().nodes()));
    upkeep.say(node.name() + ": installing Skep " + prepared.version());
    try {
      host.open();
      host.install(
          (prepared.isInstalledOn(before) ? "" : prepared.installation() + "; ") + "start_daemon");
    } catch (CommandFailed failure) {
      if (needsLabels) {
        services.forEach(id -> holdData(upkeep, id));
      }
      throw failure;
    }
    upkeep.awaitNode(node);
    String runs =
        host.ask(api -> api.get("/version"))
            .path("Components")
            .valueStream()
            .filter(part -> part.path("Name").asText().equals("Skep"))
            .map(part -> part.path("Version").asText())
            .findFirst()
            .orElse("");
    if (!runs.equals(prepared.version().replace('~', '-'))) {
      throw host.failure(
          "its daemon is still Skep " + runs + "; on the host, run: systemctl restart skep");
    }
  }

  /** Labels a service to wait for its data, because a leader before 0.5.0 ignores maintenance. */
  private static void holdData(Upkeep upkeep, String id) {
    JsonNode service = upkeep.managers().get("/services/" + id);
    ObjectNode changed = service.path("Spec").deepCopy();
    boolean hasVolume =
        changed
            .at("/TaskTemplate/ContainerSpec/Mounts")
            .valueStream()
            .anyMatch(
                it ->
                    it.path("Type").asText().equals("volume") && !it.path("ReadOnly").asBoolean());
    if (hasVolume
        && !changed.path("Labels").path(DataPolicy.LABEL).asText().matches("never|freely")) {
      changed.withObjectProperty("Labels").put(DataPolicy.LABEL, "never");
      var _ =
          upkeep
              .managers()
              .current()
              .ask(
                  api ->
                      api.post(
                          "/services/" + id + "/update?version=" + service.at("/Version/Index"),
                          changed));
      upkeep.say(
          "%s has got the label %s=never, so that it waits for its data"
              .formatted(changed.path("Name").asText(), DataPolicy.LABEL));
    }
  }

  private static void printEnd(PrintWriter out, List<ListedNode> done, JsonNode status) {
    if (done.isEmpty()) {
      out.println("The nodes have this package already. --package or --apt-source names another.");
    }
    Table.of(status.path("nodes"), "node", "role", "version").print(out);
    int format = status.path("format").asInt();
    if (status.path("nodes").valueStream().allMatch(node -> node.path("format").asInt() > format)) {
      out.println(
          "When you no longer need the way back, turn the new features on with 'skep upgrade finish'.");
    }
  }
}
