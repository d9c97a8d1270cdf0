package io.skep.cli.migration;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code skep migrate}: the parent of the commands that migrate a Docker Swarm to Skep. */
@Command(
    name = "migrate",
    description = {
      "Move a whole Docker Swarm to Skep, or back.",
      "Each step runs as root on a host of the swarm, and can be interrupted and run again."
    },
    subcommands = {
      MigratePlanCommand.class,
      MigrateJoinCommand.class,
      MigrateStartCommand.class,
      MigrateFinishCommand.class,
      MigrateBackCommand.class
    })
public final class MigrateCommands {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;
}
