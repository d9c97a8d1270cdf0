package io.skep.cli.network;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code skep net}: finds faults in the swarm's networks. */
@Command(
    name = "net",
    description = "Find out why containers cannot reach each other.",
    subcommands = {NetCheckCommand.class, NetTraceCommand.class})
public final class NetCommand {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;
}
