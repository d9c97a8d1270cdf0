package io.skep.entity;

import io.skep.model.Rejection;

/** The outcome of a command. */
public sealed interface CommandResult {
  /** The command was accepted. {@code changed} is false if it had no effect and wrote no event. */
  record Done(boolean changed) implements CommandResult {}

  /** The entity refused the command; nothing was written except an audit record of the refusal. */
  record Refused(Rejection why) implements CommandResult {}

  /** The write was not confirmed: the journal is unavailable or leadership was lost. Retryable. */
  record Unavailable(String reason) implements CommandResult {}
}
