package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.hosts.PackageOptions.StagedPackage;
import io.skep.cli.output.Table;
import io.skep.membership.hosts.HostFacts;
import io.skep.membership.hosts.ListedNode;
import io.skep.membership.hosts.MaintenanceOrder;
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

/**
 * {@code skep upgrade nodes}: installs Skep's Debian package host by host, while containers keep
 * running. A "format" is the version of the stored events: the one that the swarm writes, or the
 * newest that a node or release can read. A node still under maintenance is always included. Run
 * from a script without {@code --yes}, it asks if there is a terminal, and otherwise fails.
 */
public record NodeUpgrades(
    CommandSpec spec,
    ApiClientOptions options,
    Consent consent,
    PackageOptions packages,
    MaintenanceOptions maintenanceOptions) {

  /** Upgrades the named nodes, or all nodes if the list is empty. */
  public int run(List<String> names) {
    packages.load();
    try (RollingMaintenance maintenance =
        new RollingMaintenance(options, maintenanceOptions, consent.previewWriter())) {
      List<ListedNode> named = maintenance.selectNodes(names);
      List<HostFacts> inspected =
          HostPolling.inParallel(named, node -> maintenance.host(node).inspect());
      Map<String, HostFacts> facts = new HashMap<>();
      IntStream.range(0, named.size()).forEach(i -> facts.put(named.get(i).id(), inspected.get(i)));
      Function<ListedNode, HostFacts> factsOf =
          node -> Objects.requireNonNull(facts.get(node.id()));
      named.forEach(node -> requireUpgradable(node, factsOf.apply(node)));
      List<ListedNode> chosen =
          named.stream()
              .filter(
                  node -> node.isUnderMaintenance() || !packages.isInstalledOn(factsOf.apply(node)))
              .toList();
      if (!chosen.isEmpty()) {
        printPlan(maintenance, chosen, factsOf);
        if (!consent.isConfirmed("Upgrade them?", WhenScripted.ASKS_OR_FAILS)) {
          options.print(spec, maintenance.toJson(chosen, true), _ -> {});
          return 0;
        }
      }
      List<ListedNode> done = chosen.isEmpty() ? chosen : upgrade(maintenance, chosen, factsOf);
      JsonNode status = maintenance.managers().get("/skep/v1/upgrade");
      options.print(
          spec, maintenance.toJson(done, consent.dryRun), out -> printSummary(out, done, status));
      return 0;
    }
  }

  private void requireUpgradable(ListedNode node, HostFacts host) {
    if (host.hasFact("other-skep")) { // A skep program that is not from the package.
      throw new CommandFailed(
          node.name() + " has not got Skep from the Debian package; upgrade it by hand");
    }
    if (host.get("skep").equals(Release.V0_1.version())) {
      throw new CommandFailed(
          node.name() + " has Skep 0.1.0, which needs the procedure in the manual");
    }
    packages
        .whyUnavailable(host)
        .ifPresent(
            why -> {
              throw new CommandFailed(why);
            });
  }

  private void printPlan(
      RollingMaintenance maintenance,
      List<ListedNode> chosen,
      Function<ListedNode, HostFacts> facts) {
    maintenance.printLine(
        "Plan to upgrade the nodes of the context %s, in this order:"
            .formatted(maintenance.context()));
    Table table = new Table("NODE", "HOST", "HAS", "GETS");
    chosen.forEach(
        node ->
            table.add(
                node.name() + (node.isLeader() ? " (leader)" : ""),
                maintenance.host(node).userAndHost(),
                facts.apply(node).get("skep"),
                packages.describePackage(facts.apply(node))));
    table.print(consent.previewWriter());
    maintenance.printLine("The swarm is backed up first. Containers keep running.");
    maintenance.printWarnings(chosen);
  }

  /** Downloads the package to all hosts before any daemon stops. Returns the upgraded nodes. */
  private List<ListedNode> upgrade(
      RollingMaintenance maintenance,
      List<ListedNode> chosen,
      Function<ListedNode, HostFacts> facts) {
    packages.buildMissingPackages(chosen.stream().map(facts).toList(), maintenance::printLine);
    maintenance.printLine("Bringing the package to the hosts");
    Map<String, StagedPackage> prepared = new HashMap<>();
    List<StagedPackage> all =
        HostPolling.inParallel(
            chosen, node -> packages.stage(maintenance.host(node), facts.apply(node)));
    IntStream.range(0, all.size()).forEach(i -> prepared.put(chosen.get(i).id(), all.get(i)));
    int format = maintenance.managers().get("/skep/v1/upgrade").path("format").asInt();
    for (StagedPackage each : all) {
      if (each.release().format() < Math.max(format, Release.V0_3.format())) {
        throw new CommandFailed(
            "nothing was installed: this swarm cannot go back to Skep %s; see skep upgrade"
                .formatted(each.version()));
      }
    }
    Function<ListedNode, StagedPackage> packageOf =
        node -> Objects.requireNonNull(prepared.get(node.id()));
    List<ListedNode> pending =
        chosen.stream()
            .filter(
                node ->
                    node.isUnderMaintenance()
                        || !packageOf.apply(node).isInstalledOn(facts.apply(node)))
            .toList();
    if (pending.stream().anyMatch(node -> !node.isUnderMaintenance())) {
      new SwarmBackups(maintenance.context(), maintenance::printLine)
          .backUpNow(maintenance.managers().lastResponder());
    }
    maintenance.forEachNode(
        pending,
        node -> install(maintenance, node, packageOf.apply(node), facts.apply(node)),
        _ -> {});
    return pending;
  }

  private static void install(
      RollingMaintenance maintenance, ListedNode node, StagedPackage prepared, HostFacts before) {
    RemoteHost host = maintenance.host(node);
    List<String> services =
        maintenance.tasks(node).map(task -> task.path("ServiceID").asText()).distinct().toList();
    boolean supportsMaintenance =
        maintenance
            .managers()
            .get("/skep/v1/upgrade")
            .path("nodes")
            .valueStream()
            .filter(it -> it.path("role").asText().equals("manager"))
            .allMatch(it -> Feature.MAINTENANCE.existsInFormat(it.path("format").asInt()));
    // Managers without maintenance mode would reschedule tasks away from their data if the install
    // fails, unless a label forbids it. Without a quorum, no task is rescheduled.
    boolean needsLabels =
        !supportsMaintenance
            && !(node.isManager()
                && MaintenanceOrder.losesQuorumOnRestart(maintenance.managers().nodes()));
    maintenance.printLine(node.name() + ": installing Skep " + prepared.version());
    try {
      host.open();
      host.runPackageScript(
          (prepared.isInstalledOn(before) ? "" : prepared.installCommand() + "; ")
              + "start_daemon");
    } catch (CommandFailed failure) {
      if (needsLabels) {
        services.forEach(id -> pinToData(maintenance, id));
      }
      throw failure;
    }
    maintenance.awaitNode(node);
    String runningVersion =
        host.call(api -> api.get("/version"))
            .path("Components")
            .valueStream()
            .filter(part -> part.path("Name").asText().equals("Skep"))
            .map(part -> part.path("Version").asText())
            .findFirst()
            .orElse("");
    if (!runningVersion.equals(prepared.version().replace('~', '-'))) {
      throw host.failure(
          "its daemon is still Skep "
              + runningVersion
              + "; on the host, run: systemctl restart skep");
    }
  }

  /** Labels a service "never" to leave the node with its volumes. For leaders before Skep 0.5.0. */
  private static void pinToData(RollingMaintenance maintenance, String id) {
    JsonNode service = maintenance.managers().get("/services/" + id);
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
          maintenance
              .managers()
              .lastResponder()
              .call(
                  api ->
                      api.post(
                          "/services/" + id + "/update?version=" + service.at("/Version/Index"),
                          changed));
      maintenance.printLine(
          "%s has got the label %s=never, so that it waits for its data"
              .formatted(changed.path("Name").asText(), DataPolicy.LABEL));
    }
  }

  private static void printSummary(PrintWriter out, List<ListedNode> done, JsonNode status) {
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
