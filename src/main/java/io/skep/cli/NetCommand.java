package io.skep.cli;

import picocli.CommandLine.Command;

/** {@code skep net}: finds faults in the swarm's networks. */
@Command(
    name = "net",
    description = "Find out why containers cannot reach each other.",
    subcommands = {NetCheckCommand.class, NetTraceCommand.class})
final class NetCommand {}
