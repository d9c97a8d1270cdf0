package io.skep.cli.doctor;

import io.skep.cli.client.CommandFailed;

/** Without a leader, only the health of the node itself can be asked for. */
public final class NoLeader {
  private NoLeader() {}

  /** Returns the failure, with that advice if the swarm has no leader. */
  public static CommandFailed advised(CommandFailed failure) {
    String said = String.valueOf(failure.getMessage());
    return said.contains("does not have a leader")
        ? new CommandFailed(said + " Next: skep health", failure.status())
        : failure;
  }
}
