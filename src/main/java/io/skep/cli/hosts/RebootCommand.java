package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.Table;
import io.skep.membership.hosts.ListedNode;
import io.skep.membership.hosts.RebootMark;
import io.skep.model.Feature;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.DrainDeadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code skep reboot}: drains and reboots hosts one at a time. A node label ({@link RebootMark})
 * records each host's boot ID, so that an interrupted run can resume.
 */
@Command(
    name = "reboot",
    description = {
      "Reboot the hosts of a swarm over SSH, one at a time and the leader last.",
      "Tasks move away first, but those with data stay and wait for their host. It stops at the first failure; run it again to go on."
    })
public final class RebootCommand implements Callable<Integer> {
  /** Between SSH logins, because ufw's rate limit blocks the sixth one within 30 seconds. */
  private static final Duration LOGIN_INTERVAL = Duration.ofSeconds(7);

  private static final String READ_BOOT_ID = "cat /proc/sys/kernel/random/boot_id";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Mixin private final MaintenanceOptions maintenanceOptions = new MaintenanceOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "NODE", description = "the names of nodes (default: all)")
  List<String> names = new ArrayList<>();

  @Override
  public Integer call() {
    try (RollingMaintenance maintenance =
        new RollingMaintenance(options, maintenanceOptions, consent.previewWriter())) {
      Instant now = Instant.now();
      List<ListedNode> selected = maintenance.selectNodes(names);
      List<ListedNode> unfinished =
          selected.stream()
              .filter(
                  node -> RebootMark.of(node).filter(mark -> mark.isResumableAt(now)).isPresent())
              .toList();
      // Without names, resume an interrupted run if there is one.
      List<ListedNode> toReboot = unfinished.isEmpty() || !names.isEmpty() ? selected : unfinished;
      requireRebootable(maintenance, toReboot);
      printPlan(maintenance, toReboot, !unfinished.isEmpty());
      if (!consent.isConfirmed("Reboot them?", WhenScripted.ASKS_OR_FAILS)) {
        options.print(spec, maintenance.toJson(toReboot, true), _ -> {});
        return 0;
      }
      for (ListedNode node : toReboot) {
        if (!unfinished.contains(node)) {
          String bootId = maintenance.host(node).run(READ_BOOT_ID).strip();
          mark(
              maintenance,
              node,
              new RebootMark(now, bootId, RebootMark.originalAvailability(node)));
        }
      }
      maintenance.forEachNode(
          toReboot,
          node -> reboot(maintenance, node),
          node -> node.withObjectProperty("Labels").remove(RebootMark.LABEL));
      maintenance.runAndAwaitUpdates(
          () ->
              maintenance
                  .managers()
                  .call(
                      api -> api.post("/skep/v1/rebalance", PlainJson.MAPPER.createObjectNode())));
      options.print(
          spec,
          maintenance.toJson(toReboot, false),
          out -> out.println("The hosts are rebooted, and the tasks are spread over them again."));
      return 0;
    }
  }

  private static void requireRebootable(RollingMaintenance maintenance, List<ListedNode> toReboot) {
    for (JsonNode node : maintenance.managers().get("/skep/v1/upgrade").path("nodes")) {
      if (node.path("role").asText().equals("manager")
          // An older storage format means a release that ignores the reboot label.
          && !Feature.MAINTENANCE.existsInFormat(node.path("format").asInt())) {
        throw new CommandFailed(
            "the manager %s has Skep %s, which would not keep data with their host; run skep upgrade nodes first"
                .formatted(node.path("node").asText(), node.path("version").asText()));
      }
    }
    for (ListedNode node : toReboot) {
      if (node.availability().equals("pause")) {
        throw new CommandFailed(
            node.name()
                + " is paused, so its tasks would not start again (expected: active or drained)");
      }
    }
  }

  private void printPlan(
      RollingMaintenance maintenance, List<ListedNode> toReboot, boolean resumes) {
    maintenance.printLine(
        "%s the hosts of the context %s, in this order:"
            .formatted(
                resumes ? "Going on with an earlier reboot of" : "Plan to reboot",
                maintenance.context()));
    JsonNode volumes = maintenance.managers().get("/skep/v1/data").path("volumes");
    Table table = new Table("NODE", "HOST", "DOWN WITH IT");
    for (ListedNode node : toReboot) {
      table.add(
          node.name() + (node.isLeader() ? " (leader)" : ""),
          maintenance.host(node).userAndHost(),
          volumes
              .valueStream()
              .filter(it -> it.at("/node/id").asText().equals(node.id()))
              // Lists replicas that mount its volumes, unless their policy lets them move "freely".
              .filter(it -> !it.path("policy").asText().equals("freely"))
              .flatMap(it -> it.path("users").valueStream())
              .filter(user -> user.path("exists").asBoolean() && user.path("slot").asLong() > 0)
              .map(user -> user.path("name").asText())
              .distinct()
              .collect(Collectors.joining(", ")));
    }
    table.print(consent.previewWriter());
    maintenance.printWarnings(toReboot);
  }

  private static void mark(RollingMaintenance maintenance, ListedNode node, RebootMark mark) {
    maintenance
        .managers()
        .updateNode(
            node.id(),
            spec -> spec.withObjectProperty("Labels").put(RebootMark.LABEL, mark.labelValue()));
  }

  /**
   * Drains the node and reboots its host. The node is set active again before the host goes down,
   * so that its databases start after the boot even if this command has died.
   */
  private static void reboot(RollingMaintenance maintenance, ListedNode node) {
    RemoteHost host = maintenance.host(node);
    RebootMark savedMark =
        RebootMark.of(node)
            .orElseThrow(() -> new CommandFailed("its label " + RebootMark.LABEL + " was removed"));
    String availability = RebootMark.originalAvailability(node);
    mark(maintenance, node, new RebootMark(savedMark.began(), savedMark.bootId(), availability));
    host.open();
    boolean needsReboot = host.run(READ_BOOT_ID).strip().equals(savedMark.bootId());
    try {
      if (needsReboot && availability.equals("active") && hasOtherNode(maintenance, node)) {
        drain(maintenance, node);
      }
      if (needsReboot) {
        maintenance.requireQuorumWithout(node);
      }
    } finally {
      maintenance.managers().updateNode(node.id(), spec -> spec.put("Availability", availability));
    }
    if (needsReboot) {
      maintenance.printLine(node.name() + ": rebooting");
      host.run(
          "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot");
      HostPolling.pollOrFail(maintenance.timeout(), () -> checkRebooted(host, savedMark.bootId()));
    }
  }

  private static boolean hasOtherNode(RollingMaintenance maintenance, ListedNode node) {
    return maintenance.managers().nodes().stream()
        .anyMatch(
            it -> !it.id().equals(node.id()) && it.isUp() && it.availability().equals("active"));
  }

  /** Drains the node with no deadline, and waits until only tasks that must stay are left. */
  private static void drain(RollingMaintenance maintenance, ListedNode node) {
    maintenance.printLine(node.name() + ": moving its tasks away");
    maintenance
        .managers()
        .updateNode(
            node.id(),
            spec ->
                spec.put("Availability", "drain")
                    .withObjectProperty("Labels")
                    .put(DrainDeadline.THIS_DRAIN_LABEL, "never"));
    HostPolling.pollOrFail(
        maintenance.timeout(),
        () ->
            maintenance
                .managers()
                .get("/skep/v1/nodes/" + node.id() + "/drain")
                .path("tasks")
                .valueStream()
                .filter(task -> task.path("phase").asText().matches("waiting|stopping|starting"))
                .filter(task -> !task.path("stays").asBoolean())
                .map(
                    task ->
                        "a task of %s has not moved: %s"
                            .formatted(task.path("service").asText(), task.path("reason").asText()))
                .findFirst()
                .orElse(""));
  }

  /** Polls once; returns why the host does not count as rebooted yet, or "" if it does. */
  private static String checkRebooted(RemoteHost host, String oldBootId) {
    host.shell().disconnect();
    HostPolling.pause(LOGIN_INTERVAL);
    try {
      host.open();
      return host.run(READ_BOOT_ID).strip().equals(oldBootId) ? "it has not rebooted" : "";
    } catch (CommandFailed failure) {
      return "it is not back (" + failure.getMessage() + ")";
    }
  }
}
