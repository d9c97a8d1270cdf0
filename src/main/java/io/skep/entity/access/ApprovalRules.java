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
  private static final int MOST_PENDING = 100;
  private static final int LONGEST_REASON = 500;

  private ApprovalRules() {}

  static Decision<AccessEvent> ask(Policy state, ApprovalRequested asked) {
    if (state.approval(asked.id(), asked.time()).filter(Approval::isOpen).isPresent()) {
      return Decision.nothing();
    }
    long pending =
        state.approvals().values().stream()
            .filter(
                each ->
                    each.state() == State.PENDING
                        && each.asked().subject().equals(asked.subject())
                        && asked.time().isBefore(each.expiresAt()))
            .count();
    return pending < MOST_PENDING
        ? Decision.accept(asked)
        : refuse(Code.FAILED_PRECONDITION, pending + " of your requests wait for approval already");
  }

  static Decision<AccessEvent> approve(Policy state, RequestApproved approved) {
    return ifOpen(
        state,
        approved.id(),
        approved.time(),
        open -> {
          if (open.asked().subject().equals(approved.approver())) {
            return own("a second person");
          }
          return open.state() == State.PENDING ? Decision.accept(approved) : Decision.nothing();
        });
  }

  static Decision<AccessEvent> reject(Policy state, RequestRejected rejected) {
    if (rejected.reason().length() > LONGEST_REASON) {
      return refuse(
          Code.INVALID_ARGUMENT,
          "reason: %d characters (expected: at most %d)"
              .formatted(rejected.reason().length(), LONGEST_REASON));
    }
    return ifOpen(
        state,
        rejected.id(),
        rejected.time(),
        open ->
            open.asked().subject().equals(rejected.by())
                ? own("'skep access withdraw'")
                : Decision.accept(rejected));
  }

  static Decision<AccessEvent> withdraw(Policy state, ApprovalWithdrawn withdrawn) {
    return ifOpen(state, withdrawn.id(), withdrawn.time(), open -> Decision.accept(withdrawn));
  }

  static Decision<AccessEvent> use(Policy state, ApprovalUsed used) {
    if (isUsedBy(state, used.id(), used.attempt())) {
      return Decision.nothing();
    }
    return ifOpen(
        state,
        used.id(),
        used.time(),
        open ->
            open.state() == State.APPROVED
                ? Decision.accept(used)
                : refuse(Code.PERMISSION_DENIED, "request " + used.id() + " is not approved"));
  }

  static Decision<AccessEvent> giveBack(Policy state, ApprovalReturned returned) {
    return isUsedBy(state, returned.id(), returned.attempt())
        ? Decision.accept(returned)
        : Decision.nothing();
  }

  private static boolean isUsedBy(Policy state, String id, String attempt) {
    Approval approval = state.approvals().get(id);
    return approval != null && approval.state() == State.USED && approval.endedBy().equals(attempt);
  }

  private static Decision<AccessEvent> own(String expected) {
    return refuse(Code.PERMISSION_DENIED, "this is your own request (expected: " + expected + ")");
  }

  private static Decision<AccessEvent> ifOpen(
      Policy state, String id, Instant now, Function<Approval, Decision<AccessEvent>> decision) {
    Approval approval = state.approval(id, now).orElse(null);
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
