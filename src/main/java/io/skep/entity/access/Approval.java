package io.skep.entity.access;

import io.skep.entity.access.AccessEvent.ApprovalRequested;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A request that needs a second person.
 *
 * @param approver null while nobody has agreed
 */
public record Approval(ApprovalRequested asked, @Nullable String approver, Instant expiresAt) {
  /** How long a request waits for its approval. */
  static final Duration PENDING = Duration.ofDays(1);

  /** How long an approved request may be sent. Deploying a stack repeats the earlier requests. */
  static final Duration APPROVED = Duration.ofHours(1);
}
