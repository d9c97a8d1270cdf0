package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.InScript;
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
  /** ufw's rate limit blocks the sixth SSH connection within 30 seconds. */
  private static final Duration BETWEEN_LOGINS = Duration.ofSeconds(7);

  private static final String BOOT_ID = "cat /proc/sys/kernel/random/boot_id";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Mixin private final UpkeepOptions upkeepOptions = new UpkeepOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "NODE", description = "the names of nodes (default: all)")
  List<String> names = new ArrayList<>();

  @Override
  public Integer call() {
    try (Upkeep upkeep = new Upkeep(options, upkeepOptions, consent.text())) {
      Instant now = Instant.now();
      List<ListedNode> named = upkeep.choose(names);
      List<ListedNode> marked =
          named.stream()
              .filter(node -> RebootMark.of(node).filter(mark -> mark.isResumedAt(now)).isPresent())
              .toList();
      List<ListedNode> chosen = marked.isEmpty() || !names.isEmpty() ? named : marked;
      requirePossible(upkeep, chosen);
      printPlan(upkeep, chosen, !marked.isEmpty());
      if (!consent.isGiven("Reboot them?", InScript.ASKS_OR_FAILS)) {
        options.print(spec, upkeep.json(chosen, true), _ -> {});
        return 0;
      }
      for (ListedNode node : chosen) {
        if (!marked.contains(node)) {
          String boot = upkeep.host(node).run(BOOT_ID).strip();
          mark(upkeep, node, new RebootMark(now, boot, RebootMark.ownAvailability(node)));
        }
      }
      upkeep.inTurn(
          chosen,
          node -> reboot(upkeep, node),
          node -> node.withObjectProperty("Labels").remove(RebootMark.LABEL));
      upkeep.afterUpdates(
          () ->
              upkeep
                  .managers()
                  .ask(api -> api.post("/skep/v1/rebalance", PlainJson.MAPPER.createObjectNode())));
      options.print(
          spec,
          upkeep.json(chosen, false),
          out -> out.println("The hosts are rebooted, and the tasks are spread over them again."));
      return 0;
    }
  }

  private static void requirePossible(Upkeep upkeep, List<ListedNode> chosen) {
    for (JsonNode node : upkeep.managers().get("/skep/v1/upgrade").path("nodes")) {
      if (node.path("role").asText().equals("manager")
          && !Feature.MAINTENANCE.isIn(node.path("format").asInt())) {
        throw new CommandFailed(
            "the manager %s has Skep %s, which would not keep data with their host; run skep upgrade nodes first"
                .formatted(node.path("node").asText(), node.path("version").asText()));
      }
    }
    for (ListedNode node : chosen) {
      if (node.availability().equals("pause")) {
        throw new CommandFailed(
            node.name()
                + " is paused, so its tasks would not start again (expected: active or drained)");
      }
    }
  }

  private void printPlan(Upkeep upkeep, List<ListedNode> chosen, boolean resumes) {
    upkeep.say(
        "%s the hosts of the context %s, in this order:"
            .formatted(
                resumes ? "Going on with an earlier reboot of" : "Plan to reboot",
                upkeep.context()));
    JsonNode volumes = upkeep.managers().get("/skep/v1/data").path("volumes");
    Table table = new Table("NODE", "HOST", "DOWN WITH IT");
    for (ListedNode node : chosen) {
      table.add(
          node.name() + (node.isLeader() ? " (leader)" : ""),
          upkeep.host(node).login(),
          volumes
              .valueStream()
              .filter(it -> it.at("/node/id").asText().equals(node.id()))
              .filter(it -> !it.path("policy").asText().equals("freely"))
              .flatMap(it -> it.path("users").valueStream())
              .filter(user -> user.path("exists").asBoolean() && user.path("slot").asLong() > 0)
              .map(user -> user.path("name").asText())
              .distinct()
              .collect(Collectors.joining(", ")));
    }
    table.print(consent.text());
    upkeep.printWarnings(chosen);
  }

  private static void mark(Upkeep upkeep, ListedNode node, RebootMark mark) {
    upkeep
        .managers()
        .update(
            node.id(),
            spec -> spec.withObjectProperty("Labels").put(RebootMark.LABEL, mark.text()));
  }

  /**
   * Drains the node and reboots its host. The node is set active again before the host goes down,
   * so that its databases start after the boot even if this command has died.
   */
  private static void reboot(Upkeep upkeep, ListedNode node) {
    RemoteHost host = upkeep.host(node);
    RebootMark earlier =
        RebootMark.of(node)
            .orElseThrow(() -> new CommandFailed("its label " + RebootMark.LABEL + " was removed"));
    String availability = RebootMark.ownAvailability(node);
    mark(upkeep, node, new RebootMark(earlier.began(), earlier.boot(), availability));
    host.open();
    boolean isDue = host.run(BOOT_ID).strip().equals(earlier.boot());
    try {
      if (isDue && availability.equals("active") && hasOtherNode(upkeep, node)) {
        drain(upkeep, node);
      }
      if (isDue) {
        upkeep.requireQuorumWithout(node);
      }
    } finally {
      upkeep.managers().update(node.id(), spec -> spec.put("Availability", availability));
    }
    if (isDue) {
      upkeep.say(node.name() + ": rebooting");
      host.run(
          "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot");
      Waiting.require(upkeep.timeout(), () -> awaitBoot(host, earlier.boot()));
    }
  }

  private static boolean hasOtherNode(Upkeep upkeep, ListedNode node) {
    return upkeep.managers().nodes().stream()
        .anyMatch(
            it -> !it.id().equals(node.id()) && it.isUp() && it.availability().equals("active"));
  }

  /** Drains the node, and waits until only tasks that cannot run elsewhere are left. */
  private static void drain(Upkeep upkeep, ListedNode node) {
    upkeep.say(node.name() + ": moving its tasks away");
    upkeep
        .managers()
        .update(
            node.id(),
            spec ->
                spec.put("Availability", "drain")
                    .withObjectProperty("Labels")
                    .put(DrainDeadline.ONCE, "never"));
    Waiting.require(
        upkeep.timeout(),
        () ->
            upkeep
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
  private static String awaitBoot(RemoteHost host, String before) {
    host.shell().disconnect();
    Waiting.pause(BETWEEN_LOGINS);
    try {
      host.open();
      return host.run(BOOT_ID).strip().equals(before) ? "it has not rebooted" : "";
    } catch (CommandFailed failure) {
      return "it is not back (" + failure.getMessage() + ")";
    }
  }
}
