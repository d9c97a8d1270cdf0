package io.skep.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of every command and event: the time, who caused it, and why.
 *
 * @param approved the consent of a second person; null if none was needed, and before format 3
 * @param clockOffset the sum of all steps of the leaders' clocks up to this time, in milliseconds;
 *     a step back is negative. The time minus the offset advances steadily. Null in an event means
 *     0, and in a command that the leader has yet to add it.
 */
public record Meta(
    Instant time,
    Principal principal,
    Cause cause,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Approved approved,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long clockOffset) {
  /** The metadata of a command, to which the leader adds its clock's offset. */
  public Meta(Instant time, Principal principal, Cause cause, @Nullable Approved approved) {
    this(time, principal, cause, approved, null);
  }

  /** The metadata of what needs no approval. */
  public Meta(Instant time, Principal principal, Cause cause) {
    this(time, principal, cause, null);
  }

  /** The subject of the second person; null if there is none. */
  public @Nullable String approver() {
    return approved == null ? null : approved.by();
  }

  /** Returns the same with another time and offset. */
  public Meta at(Instant otherTime, @Nullable Long offset) {
    return new Meta(otherTime, principal, cause, approved, offset);
  }
}
