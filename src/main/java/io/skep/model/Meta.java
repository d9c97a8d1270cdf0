package io.skep.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of every command and event: the time, who caused it, and why.
 *
 * @param approved the consent of a second person; null if none was needed, and before format 3
 */
public record Meta(
    Instant time,
    Principal principal,
    Cause cause,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Approved approved) {
  /** The metadata of what needs no approval. */
  public Meta(Instant time, Principal principal, Cause cause) {
    this(time, principal, cause, null);
  }

  /** The subject of the second person; null if there is none. */
  public @Nullable String approver() {
    return approved == null ? null : approved.by();
  }
}
