package io.skep.api.forwarding;

import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.ApprovalHeader.Use;
import io.skep.api.http.Handler;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.LoggedEvents;
import io.skep.command.Commands;
import io.skep.entity.access.AccessEvent.ApprovalUsed;
import io.skep.entity.access.AccessEvent.RequestApproved;
import io.skep.entity.access.Approval;
import io.skep.entity.access.Policy;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.model.Approved;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Ensures on the leader that an approval (another user's consent to a restricted request) is used
 * by only one successful request.
 *
 * <p>The events of an approved request carry the approval's id, so they prove that it was used;
 * {@link ApprovalUsed} is written afterwards. If a leader fails in between, the next leader finds
 * those events in the log before it admits another request with the same approval.
 */
final class ApprovalUses {
  private final LiveView liveView;
  private final Commands commands;
  private final SwarmHistory history;

  /** The last queued request for each approval id. Requests for one approval run one at a time. */
  private final Map<String, CompletableFuture<ApiResponse>> queueTails = new ConcurrentHashMap<>();

  ApprovalUses(LiveView liveView, Commands commands, SwarmHistory history) {
    this.liveView = liveView;
    this.commands = commands;
    this.history = history;
  }

  /** Wraps a handler to require a valid approval, unless the request consumed it beforehand. */
  Handler guard(Handler handler) {
    return request ->
        ApprovalHeader.of(request.headers())
            .filter(header -> header.use() != Use.IN_ADVANCE)
            .map(header -> enqueue(header.approved().id(), () -> execute(header, request, handler)))
            .orElseGet(() -> handler.handle(request));
  }

  /** Records the approval's use by a retried request, which a previous leader may have run. */
  CompletionStage<ApiResponse> recordRecoveredUse(
      ApiRequest request, CompletionStage<ApiResponse> recovered) {
    return ApprovalHeader.of(request.headers())
        .filter(header -> header.use() == Use.ON_SUCCESS)
        .map(header -> header.approved().id())
        .map(
            id ->
                recovered
                    .handle((response, failure) -> id)
                    .thenCompose(
                        ignoredId ->
                            enqueue(
                                id,
                                () -> {
                                  recordMissedUse(id);
                                  return recovered.toCompletableFuture().join();
                                })))
        .orElse(recovered);
  }

  private CompletionStage<ApiResponse> enqueue(String id, Supplier<ApiResponse> work) {
    CompletableFuture<ApiResponse> result = new CompletableFuture<>();
    CompletableFuture<ApiResponse> previous = queueTails.put(id, result);
    Runnable begin = () -> result.completeAsync(work, Thread::startVirtualThread);
    if (previous == null) {
      begin.run();
    } else {
      var _ = previous.whenComplete((response, failure) -> begin.run());
    }
    return result.whenComplete((response, failure) -> queueTails.remove(id, result));
  }

  private ApiResponse execute(ApprovalHeader header, ApiRequest request, Handler handler) {
    String id = header.approved().id();
    recordMissedUse(id);
    if (header.use() == Use.DECISION) { // the request grants, withdraws or rejects it
      return handler.handle(request).toCompletableFuture().join();
    }
    if (!isValid(id)) {
      throw new ApiException(
          403,
          "the approval %s is used up, withdrawn or expired; repeat the command to ask for another"
              .formatted(id));
    }
    long startIndex = liveView.current().index();
    try {
      return handler.handle(request).toCompletableFuture().join();
    } finally {
      findApprovedChange(id, startIndex).ifPresent(change -> recordUse(id, change));
    }
  }

  private boolean isValid(String id) {
    return liveView
        .current()
        .policy()
        .approval(id, Instant.now())
        .filter(each -> each.state() == Approval.State.APPROVED)
        .isPresent();
  }

  /** Records a use of the approval that is in the log but not yet in the access policy. */
  private void recordMissedUse(String id) {
    Optional<LoggedEvent> change =
        isValid(id) ? findApprovedChange(id, grantEventIndex(id)) : Optional.empty();
    change.ifPresent(found -> recordUse(id, found));
    if (change.isPresent() && isValid(id)) {
      throw new ApiException(503, "the use of the approval " + id + " cannot be recorded yet");
    }
  }

  private long grantEventIndex(String id) {
    EntityEvents policy = history.eventsOf(EntityKind.ACCESS.persistenceId(Policy.ID));
    return policy
        .backwardsFrom(
            policy.lastSequenceNr(),
            1,
            event ->
                LoggedEvents.of(event).recorded().event() instanceof RequestApproved approved
                        && approved.id().equals(id)
                    ? Optional.of(event.index())
                    : Optional.<Long>empty())
        .findFirst()
        .orElse(0L);
  }

  /** Finds an event with the approval, except records of refusals and idempotency keys. */
  private Optional<LoggedEvent> findApprovedChange(String id, long after) {
    return history
        .streamAfter(after)
        .filter(event -> event.kind() != EntityKind.REFUSAL && event.kind() != EntityKind.REQUEST)
        // Skips a deployment's later events: they carry the approval that its start used up.
        .filter(event -> DeploymentCause.of(event.recorded().meta().cause()).isEmpty())
        .filter(
            event -> {
              Approved approved = event.recorded().meta().approved();
              return approved != null && approved.id().equals(id);
            })
        .findFirst();
  }

  /** Writes {@link ApprovalUsed}. If that fails, the next request with the approval retries it. */
  private void recordUse(String id, LoggedEvent change) {
    Meta meta = change.recorded().meta();
    commands
        .changeAccess(
            new ApprovalUsed(id, meta.cause().requestId().orElse(""), meta.time()),
            new Meta(Instant.now(), meta.principal(), Cause.event(change.index())))
        .toCompletableFuture()
        .join();
  }
}
