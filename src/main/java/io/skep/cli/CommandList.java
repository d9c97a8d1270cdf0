package io.skep.cli;

import io.skep.cli.access.AccessCommand;
import io.skep.cli.access.ContextCommand;
import io.skep.cli.audit.AtCommand;
import io.skep.cli.audit.DiffCommand;
import io.skep.cli.audit.ExportCommand;
import io.skep.cli.audit.HistoryCommand;
import io.skep.cli.audit.LogCommand;
import io.skep.cli.audit.OutputCommand;
import io.skep.cli.audit.RetentionCommand;
import io.skep.cli.audit.StatsCommand;
import io.skep.cli.audit.TimelineCommand;
import io.skep.cli.audit.UndoCommand;
import io.skep.cli.audit.VerifyCommand;
import io.skep.cli.audit.WhyCommand;
import io.skep.cli.backup.BackupCommand;
import io.skep.cli.deploy.DeployCommand;
import io.skep.cli.deploy.DeploymentCommands;
import io.skep.cli.deploy.OperationCommand;
import io.skep.cli.doctor.DoctorCommand;
import io.skep.cli.doctor.HealthCommand;
import io.skep.cli.hosts.RebootCommand;
import io.skep.cli.hosts.SetupCommand;
import io.skep.cli.logs.LogsCommand;
import io.skep.cli.migration.ImportSwarmCommand;
import io.skep.cli.migration.MigrateCommands;
import io.skep.cli.move.DataCommands;
import io.skep.cli.network.NetCommand;
import io.skep.cli.run.RunCommand;
import io.skep.cli.service.DrainCommand;
import io.skep.cli.service.ExplainCommand;
import io.skep.cli.service.MoveCommand;
import io.skep.cli.service.PlanCommand;
import io.skep.cli.service.PromoteCommand;
import io.skep.cli.service.PsCommand;
import io.skep.cli.service.RebalanceCommand;
import io.skep.cli.service.RevisionsCommand;
import io.skep.cli.service.RollbackCommand;
import io.skep.cli.subscription.SubscriptionCommand;
import io.skep.cli.swarm.TokenCommand;
import io.skep.cli.swarm.UpgradeCommand;
import io.skep.cli.volume.VolumeCommands;
import io.skep.cli.whatif.WhatIfCommand;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** All {@code skep} commands, grouped and ordered as in the help. */
final class CommandList {
  /** A command; its type is null if the launcher script passes it to another program. */
  record Entry(String name, @Nullable Class<?> type, String summary) {}

  private record Group(String title, List<Entry> entries) {}

  private static final List<Group> GROUPS =
      List.of(
          group(
              "Everyday commands",
              new Entry(
                  "deploy",
                  DeployCommand.class,
                  "Deploy a stack as one change, and roll back if it fails"),
              new Entry(
                  "why",
                  WhyCommand.class,
                  "Explain what is wrong with a service, stack, task or node"),
              new Entry(
                  "logs",
                  LogsCommand.class,
                  "Show the output of a stack's or service's containers"),
              new Entry("log", LogCommand.class, "Show who changed what, and when"),
              new Entry("undo", UndoCommand.class, "Undo a deployment or another change"),
              new Entry(
                  "run",
                  RunCommand.class,
                  "Run a command once, with a service's image and secrets"),
              new Entry("drain", DrainCommand.class, "Move all tasks off a node"),
              new Entry("health", HealthCommand.class, "Check this node and the swarm"),
              new Entry("ui", UiCommand.class, "Print a sign-in link to the dashboard")),
          group(
              "Deploy",
              new Entry(
                  "deployment", DeploymentCommands.class, "List, follow and cancel deployments"),
              new Entry(
                  "stop",
                  OperationCommand.Stop.class,
                  "Stop a stack or service; without one, quickstart's daemon"),
              new Entry("start", OperationCommand.Start.class, "Start a stopped stack or service"),
              new Entry("restart", OperationCommand.Restart.class, "Restart a stack or service"),
              new Entry("plan", PlanCommand.class, "Preview a change to a service"),
              new Entry("promote", PromoteCommand.class, "Accept the canaries of an update"),
              new Entry("ps", PsCommand.class, "List the containers of tasks on all nodes")),
          group(
              "Find out what is wrong",
              new Entry("output", OutputCommand.class, "Show the last lines of failed tasks"),
              new Entry(
                  "explain", ExplainCommand.class, "Show why a task got its node, or got none"),
              new Entry("net", NetCommand.class, "Find out why containers cannot reach each other"),
              new Entry(
                  "doctor",
                  DoctorCommand.class,
                  "Check engine, kernel, ports, clocks, disks and certificates")),
          group(
              "Look into the past",
              new Entry("history", HistoryCommand.class, "Show all events of one object"),
              new Entry(
                  "timeline",
                  TimelineCommand.class,
                  "Show the events around a point in time, by cause"),
              new Entry("diff", DiffCommand.class, "Compare the swarm at two points in time"),
              new Entry("at", AtCommand.class, "Run any reading command against a past state"),
              new Entry("stats", StatsCommand.class, "Show availability and restarts, by week"),
              new Entry(
                  "what-if", WhatIfCommand.class, "Replay a period with other nodes or specs")),
          group(
              "Go back",
              new Entry("revisions", RevisionsCommand.class, "List the earlier specs of a service"),
              new Entry("rollback", RollbackCommand.class, "Roll one service back to any revision"),
              new Entry(
                  "backup", BackupCommand.class, "Save the swarm's state in an encrypted file"),
              new Entry("restore", null, "Create a swarm from a backup or a point in time")),
          group(
              "Nodes and data",
              new Entry("reboot", RebootCommand.class, "Reboot the hosts one at a time"),
              new Entry("token", TokenCommand.class, "Manage join tokens that expire"),
              new Entry("rebalance", RebalanceCommand.class, "Move tasks to nodes that have fewer"),
              new Entry("data", DataCommands.class, "List, move and restore local volumes"),
              new Entry(
                  "volume",
                  VolumeCommands.class,
                  "List cluster volumes, and release them from lost nodes"),
              new Entry("move", MoveCommand.class, "Change this node's IP address")),
          group(
              "Set up",
              new Entry(
                  "setup",
                  SetupCommand.class,
                  "Make a swarm of hosts over SSH, or add hosts to one"),
              new Entry("quickstart", null, "Start a swarm of one node with a sample service"),
              new Entry("context", ContextCommand.class, "Point the Docker CLI at Skep"),
              new Entry("docker-socket", null, "Serve Skep's API at /run/docker.sock"),
              new Entry(
                  "migrate", MigrateCommands.class, "Move a whole Docker Swarm to Skep, or back"),
              new Entry(
                  "import-swarm",
                  ImportSwarmCommand.class,
                  "Copy services from a Docker Swarm that keeps running"),
              new Entry(
                  "completion",
                  CompletionCommand.class,
                  "Print the completion script for bash or zsh"),
              new Entry("daemon", null, "Run the daemon in the foreground"),
              new Entry("config", null, "Check the daemon's configuration file")),
          group(
              "Administer",
              new Entry("access", AccessCommand.class, "Manage roles, users' tokens and approvals"),
              new Entry(
                  "upgrade",
                  UpgradeCommand.class,
                  "Upgrade the nodes one at a time, or finish an upgrade"),
              new Entry(
                  "subscription",
                  SubscriptionCommand.class,
                  "Manage webhooks and other subscriptions to events"),
              new Entry(
                  "retention", RetentionCommand.class, "Show how far back the history is complete"),
              new Entry("export", ExportCommand.class, "Save the audit trail in a signed file"),
              new Entry(
                  "verify", VerifyCommand.class, "Check that an export or archive is unchanged"),
              new Entry("journal", null, "Copy, check or repair the store of events"),
              new Entry("api", ApiCommand.class, "Send one request to the API"),
              new Entry(
                  "version",
                  VersionCommand.class,
                  "Show the versions of this command and the daemon")));

  static final List<Entry> ALL = GROUPS.stream().flatMap(it -> it.entries().stream()).toList();

  private CommandList() {}

  private static Group group(String title, Entry... entries) {
    return new Group(title, List.of(entries));
  }

  /** Adds placeholders for the commands that picocli lacks, so that shell completion has them. */
  static void addPlaceholders(CommandLine skep) {
    for (Entry entry : ALL) {
      if (!skep.getSubcommands().containsKey(entry.name())) {
        CommandSpec command = CommandSpec.create();
        command.usageMessage().description(entry.summary());
        skep.addSubcommand(entry.name(), command);
      }
    }
  }

  static String helpSection() {
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      text.append("%n%s:%n".formatted(group.title()));
      group.entries().forEach(it -> text.append("  %-14s %s%n".formatted(it.name(), it.summary())));
    }
    return text.toString();
  }

  /** Suggests the equivalent of another tool's command, which spelling alone would not find. */
  static Optional<String> equivalentCommand(String word) {
    return Optional.ofNullable(
        switch (word) {
          case "status" -> "skep health";
          case "events", "audit" -> "skep log";
          case "describe" -> "skep why";
          case "up", "apply" -> "skep deploy";
          case "revert" -> "skep undo";
          case "cancel" -> "skep deployment cancel";
          case "dashboard" -> "skep ui";
          case "ls", "scale", "update" -> String.join(" ", "docker", "service", word);
          case "init", "join", "leave" -> String.join(" ", "docker", "swarm", word);
          case "service",
              "stack",
              "node",
              "swarm",
              "network",
              "secret",
              "exec",
              "inspect",
              "info" ->
              String.join(" ", "docker", word);
          default -> null;
        });
  }
}
