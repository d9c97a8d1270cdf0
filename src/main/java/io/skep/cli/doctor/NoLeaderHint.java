package io.skep.cli.doctor;

import io.skep.cli.client.CommandFailed;

/** Points the user to {@code skep health}, which still works when the swarm has no leader. */
public final class NoLeaderHint {
  private NoLeaderHint() {}

  public static CommandFailed addTo(CommandFailed failure) {
    String message = String.valueOf(failure.getMessage());
    return message.contains("does not have a leader")
        ? new CommandFailed(message + " Next: skep health", failure.status())
        : failure;
  }
}
