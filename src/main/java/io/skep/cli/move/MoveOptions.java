package io.skep.cli.move;

import picocli.CommandLine.Option;

/** The options that {@code skep data move} shares with {@code skep drain --move-data}. */
public final class MoveOptions {
  @Option(
      names = "--to",
      paramLabel = "NODE",
      description =
          "the node that the data moves to (default: one that fits, with the fewest tasks)")
  String to = "";

  @Option(
      names = "--leave-paths",
      description =
          "move slots although bind mounts tie them to the host; the new one must have the paths")
  boolean leavePaths;

  public boolean isAnySet() {
    return !to.isEmpty() || leavePaths;
  }
}
