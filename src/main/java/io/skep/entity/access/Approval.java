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
 * A request that needs a second person.
 *
 * @param approver null while nobody has agreed
 * @param expiresAt when it is forgotten, whatever its state
 * @param endedBy the subject that has withdrawn or rejected it, or the attempt that has used it;
 *     empty while it is open
 * @param reason why it was rejected; may be empty
 */
public record Approval(
    ApprovalRequested asked,
    @Nullable String approver,
    Instant expiresAt,
    State state,
    String endedBy,
    String reason) {
  /** How long a request waits for its approval. */
  static final Duration PENDING = Duration.ofDays(1);

  /** How long an approved request may be sent. */
  static final Duration APPROVED = Duration.ofHours(1);

  /** How far it has got. */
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
    return new Approval(asked, null, asked.time().plus(PENDING), State.PENDING, "", "");
  }

  /** Whether the request may still be carried out, now or after its approval. */
  public boolean isOpen() {
    return state == State.PENDING || state == State.APPROVED;
  }

  Approval after(RequestApproved event) {
    return new Approval(
        asked, event.approver(), event.time().plus(APPROVED), State.APPROVED, "", "");
  }

  Approval after(RequestRejected event) {
    return new Approval(asked, approver, expiresAt, State.REJECTED, event.by(), event.reason());
  }

  Approval after(ApprovalWithdrawn event) {
    return new Approval(asked, approver, expiresAt, State.WITHDRAWN, event.by(), "");
  }

  Approval after(ApprovalUsed event) {
    return new Approval(asked, approver, expiresAt, State.USED, event.attempt(), "");
  }

  Approval returned() {
    return new Approval(asked, approver, expiresAt, State.APPROVED, "", "");
  }
}
