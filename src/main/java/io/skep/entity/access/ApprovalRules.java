package io.skep.entity.access;

import static io.skep.entity.access.PolicyDecider.refuse;

import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.ApprovalReturned;
import io.skep.entity.access.AccessEvent.ApprovalUsed;
import io.skep.entity.access.AccessEvent.ApprovalWithdrawn;
import io.skep.entity.access.AccessEvent.RequestApproved;
import io.skep.entity.access.AccessEvent.RequestRejected;
import io.skep.entity.access.Approval.State;
import io.skep.model.Decision;
import io.skep.model.Rejection.Code;
import java.time.Instant;
import java.util.function.Function;

/** Decides on the commands for an {@link Approval}, a request that needs a second person. */
final class ApprovalRules {
  private static final int MAX_PENDING_PER_SUBJECT = 100;
  private static final int MAX_REASON_LENGTH = 500;

  private ApprovalRules() {}

  static Decision<AccessEvent> request(Policy policy, ApprovalRequested requested) {
    if (policy.approval(requested.id(), requested.time()).filter(Approval::isOpen).isPresent()) {
      return Decision.noChange();
    }
    // asked() is the event that opened the approval; its subject is the requesting client.
    long pending =
        policy.approvals().values().stream()
            .filter(
                each ->
                    each.state() == State.PENDING
                        && each.asked().subject().equals(requested.subject())
                        && requested.time().isBefore(each.expiresAt()))
            .count();
    return pending < MAX_PENDING_PER_SUBJECT
        ? Decision.accept(requested)
        : refuse(Code.FAILED_PRECONDITION, pending + " of your requests wait for approval already");
  }

  static Decision<AccessEvent> approve(Policy policy, RequestApproved approved) {
    return ifOpen(
        policy,
        approved.id(),
        approved.time(),
        open -> {
          if (open.asked().subject().equals(approved.approver())) {
            return refuseOwnRequest("a second person");
          }
          return open.state() == State.PENDING ? Decision.accept(approved) : Decision.noChange();
        });
  }

  static Decision<AccessEvent> reject(Policy policy, RequestRejected rejected) {
    if (rejected.reason().length() > MAX_REASON_LENGTH) {
      return refuse(
          Code.INVALID_ARGUMENT,
          "reason: %d characters (expected: at most %d)"
              .formatted(rejected.reason().length(), MAX_REASON_LENGTH));
    }
    return ifOpen(
        policy,
        rejected.id(),
        rejected.time(),
        open ->
            open.asked().subject().equals(rejected.by())
                ? refuseOwnRequest("'skep access withdraw'")
                : Decision.accept(rejected));
  }

  static Decision<AccessEvent> withdraw(Policy policy, ApprovalWithdrawn withdrawn) {
    return ifOpen(policy, withdrawn.id(), withdrawn.time(), open -> Decision.accept(withdrawn));
  }

  static Decision<AccessEvent> use(Policy policy, ApprovalUsed used) {
    if (isUsedBy(policy, used.id(), used.attempt())) {
      return Decision.noChange();
    }
    return ifOpen(
        policy,
        used.id(),
        used.time(),
        open ->
            open.state() == State.APPROVED
                ? Decision.accept(used)
                : refuse(Code.PERMISSION_DENIED, "request " + used.id() + " is not approved"));
  }

  /** Makes an approval valid again after Docker Engine has refused the attempt that used it. */
  static Decision<AccessEvent> reopen(Policy policy, ApprovalReturned returned) {
    return isUsedBy(policy, returned.id(), returned.attempt())
        ? Decision.accept(returned)
        : Decision.noChange();
  }

  /** Whether the approval was used up by the attempt (one API call) with this ID. */
  private static boolean isUsedBy(Policy policy, String id, String attempt) {
    Approval approval = policy.approvals().get(id);
    return approval != null && approval.state() == State.USED && approval.endedBy().equals(attempt);
  }

  private static Decision<AccessEvent> refuseOwnRequest(String expected) {
    return refuse(Code.PERMISSION_DENIED, "this is your own request (expected: " + expected + ")");
  }

  private static Decision<AccessEvent> ifOpen(
      Policy policy, String id, Instant now, Function<Approval, Decision<AccessEvent>> decision) {
    Approval approval = policy.approval(id, now).orElse(null);
    if (approval == null) {
      return refuse(Code.NOT_FOUND, "request " + id + " not found, or expired");
    }
    return approval.isOpen()
        ? decision.apply(approval)
        : refuse(
            Code.PERMISSION_DENIED,
            "the approval %s has ended: it was %s".formatted(id, approval.state()));
  }
}
