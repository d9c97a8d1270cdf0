package io.skep.entity.access;

import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.ApprovalUsed;
import io.skep.entity.access.AccessEvent.ApprovalWithdrawn;
import io.skep.entity.access.AccessEvent.RequestApproved;
import io.skep.entity.access.AccessEvent.RequestRejected;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An API request that needs a second person's approval.
 *
 * @param asked the event that opened the approval
 * @param approver null until the request is approved
 * @param expiresAt when the approval is discarded, whatever its state
 * @param endedBy the subject that withdrew or rejected the request, or the id of the attempt that
 *     used the approval; empty while it is open
 * @param reason why the request was rejected; may be empty
 */
public record Approval(
    ApprovalRequested asked,
    @Nullable String approver,
    Instant expiresAt,
    State state,
    String endedBy,
    String reason) {
  static final Duration PENDING_TIMEOUT = Duration.ofDays(1);
  static final Duration APPROVED_TIMEOUT = Duration.ofHours(1);

  public enum State {
    PENDING,
    APPROVED,
    USED,
    WITHDRAWN,
    REJECTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static Approval of(ApprovalRequested asked) {
    return new Approval(asked, null, asked.time().plus(PENDING_TIMEOUT), State.PENDING, "", "");
  }

  /** Whether the request may still be executed, immediately or once it is approved. */
  public boolean isOpen() {
    return state == State.PENDING || state == State.APPROVED;
  }

  Approval apply(RequestApproved event) {
    return new Approval(
        asked, event.approver(), event.time().plus(APPROVED_TIMEOUT), State.APPROVED, "", "");
  }

  Approval apply(RequestRejected event) {
    return new Approval(asked, approver, expiresAt, State.REJECTED, event.by(), event.reason());
  }

  Approval apply(ApprovalWithdrawn event) {
    return new Approval(asked, approver, expiresAt, State.WITHDRAWN, event.by(), "");
  }

  Approval apply(ApprovalUsed event) {
    return new Approval(asked, approver, expiresAt, State.USED, event.attempt(), "");
  }

  Approval reopen() { // for an approved request that then failed to start
    return new Approval(asked, approver, expiresAt, State.APPROVED, "", "");
  }
}
