package io.skep.cli.doctor;

import io.skep.cli.client.CommandFailed;

/** Points the user to {@code skep health}, which still works when the swarm has no leader. */
public final class NoLeader {
  private NoLeader() {}

  /** Appends the hint if the failure is about a missing leader. */
  public static CommandFailed advised(CommandFailed failure) {
    String said = String.valueOf(failure.getMessage());
    return said.contains("does not have a leader")
        ? new CommandFailed(said + " Next: skep health", failure.status())
        : failure;
  }
}
