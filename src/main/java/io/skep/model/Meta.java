package io.skep.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of every command and event: the time, who caused it, and why.
 *
 * @param approved a second user's approval; null if none was needed, and before version 3 of the
 *     swarm's event format
 * @param clockOffset the sum of all jumps of the leaders' wall clocks so far, in milliseconds, with
 *     backward jumps negative, so that time minus offset advances steadily. Null means 0 in an
 *     event; in a command, it means that the leader has not set the offset yet.
 */
public record Meta(
    Instant time,
    Principal principal,
    Cause cause,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Approved approved,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long clockOffset) {
  /** Creates the metadata of a command, whose clock offset the leader sets later. */
  public Meta(Instant time, Principal principal, Cause cause, @Nullable Approved approved) {
    this(time, principal, cause, approved, null);
  }

  public Meta(Instant time, Principal principal, Cause cause) {
    this(time, principal, cause, null);
  }

  public @Nullable String approver() {
    return approved == null ? null : approved.by();
  }

  public Meta withTime(Instant otherTime, @Nullable Long offset) {
    return new Meta(otherTime, principal, cause, approved, offset);
  }
}
