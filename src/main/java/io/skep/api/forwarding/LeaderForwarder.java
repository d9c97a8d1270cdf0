package io.skep.api.forwarding;

import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.Handler;
import io.skep.api.idempotency.ResponseRecovery;
import io.skep.leader.LeaderCommands;
import io.skep.raft.Managers;
import io.skep.state.LiveView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes requests on the leader: locally if this manager leads, otherwise by forwarding them. If
 * the leader changes in the meantime, the request goes to the new leader.
 */
final class LeaderForwarder {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int UNAVAILABLE = 503;

  private final Managers managers;
  private final LiveView view;
  private final LeaderCommands commands; // accepts commands only while this manager leads
  private final ForwardedRequest forwardedRequest;
  private final Function<String, Optional<InetSocketAddress>> addressOf; // by manager ID
  private final SwarmHistory history; // finds the result of a request whose leader failed
  private final LeaderRoute.Journal journal;
  private final LongSupplier deadline; // the nanoTime until which a new request may wait
  private final LeaderWaitBudget leaderWait; // limits all requests' wait once the leader is lost
  private final HeldRequests waiting; // the requests that wait for a leader
  private final ApprovalUses approvals; // lets a second user's approval be used only once

  LeaderForwarder(
      Managers managers,
      LiveView view,
      LeaderCommands commands,
      ForwardedRequest forwardedRequest,
      Function<String, Optional<InetSocketAddress>> addressOf,
      SwarmHistory history,
      LeaderRoute.Journal journal,
      LongSupplier deadline,
      LeaderWaitBudget leaderWait) {
    this.managers = managers;
    this.view = view;
    this.commands = commands;
    this.forwardedRequest = forwardedRequest;
    this.addressOf = addressOf;
    this.history = history;
    this.journal = journal;
    this.deadline = deadline;
    this.leaderWait = leaderWait;
    this.approvals = new ApprovalUses(view, commands, history);
    this.waiting =
        new HeldRequests(
            () ->
                commands.acceptsCommands()
                    || leaderWait.isExhausted()
                    || journal.writeProblem().isPresent());
  }

  /** Executes a request on the leader; {@code localHandler} handles it if that is this manager. */
  CompletionStage<ApiResponse> execute(ApiRequest request, Handler localHandler) {
    Call call =
        new Call(
            request,
            approvals.guard(localHandler),
            // Six characters tell the managers apart, and keep the request id short enough to type.
            "%.6s-%s".formatted(managers.selfId(), request.id()),
            view.current().index(),
            deadline.getAsLong());
    return waiting.isAnyWaiting() // queue behind earlier requests
            && !commands.acceptsCommands()
            && !ForwardedRequest.isForwarded(request)
        ? retryLater(call, null)
        : execute(call, null);
  }

  /**
   * A request on its way to the leader; other managers know it by {@code id}. {@code startIndex} is
   * an event index from before the request, where the search for its result starts.
   */
  private record Call(
      ApiRequest request, Handler localHandler, String id, long startIndex, long deadline) {}

  /**
   * An attempt that a leader received under {@code id} but did not respond to. The next leader can
   * find out from the journal whether the request was executed.
   */
  private record LostAttempt(String leader, String id, ApiException error) {}

  private CompletionStage<ApiResponse> execute(Call call, @Nullable LostAttempt lost) {
    if (commands.acceptsCommands() && (lost == null || !lost.leader().equals(managers.selfId()))) {
      return executeLocally(call, lost);
    }
    if (ForwardedRequest.isForwarded(call.request())) {
      return CompletableFuture.failedFuture(notLeaderError());
    }
    return managers
        .leader()
        .filter(id -> !id.equals(managers.selfId()) && (lost == null || !id.equals(lost.leader())))
        .flatMap(id -> addressOf.apply(id).map(at -> forward(call, id, at, lost)))
        .orElseGet(() -> retryLater(call, lost));
  }

  private CompletionStage<ApiResponse> forward(
      Call call, String leader, InetSocketAddress address, @Nullable LostAttempt lost) {
    return send(call, leader, address, lost)
        .thenCompose(
            outcome ->
                switch (outcome) {
                  case ForwardedRequest.Answered it -> {
                    waiting.onLeaderResponse();
                    yield CompletableFuture.completedFuture(it.response());
                  }
                  case ForwardedRequest.NotExecuted it -> retryLater(call, lost);
                  case ForwardedRequest.Unanswered it ->
                      retryLater(
                          call,
                          new LostAttempt(
                              leader, lost == null ? call.id() : lost.id(), it.error()));
                });
  }

  private CompletionStage<ApiResponse> executeLocally(Call call, @Nullable LostAttempt lost) {
    ApiRequest request = call.request();
    if (lost != null) {
      return recoverResponse(request.withId(lost.id()), call.startIndex(), call);
    }
    long indexBefore = journal.lastIndex();
    return handleAsLeader(request, call)
        .handle(
            (response, failure) ->
                failure == null && journal.lastIndex() > indexBefore
                    ? CompletableFuture.completedFuture(response)
                    : confirmLeadership(call, response, failure))
        .thenCompose(done -> done);
  }

  /**
   * Checks the response of a request that wrote nothing. A write proves leadership, since a
   * majority has accepted it. A read or a refusal may be based on outdated state, so it is only
   * valid if this manager is still the leader.
   */
  private CompletionStage<ApiResponse> confirmLeadership(
      Call call, @Nullable ApiResponse response, @Nullable Throwable failure) {
    Throwable cause =
        failure == null ? null : Objects.requireNonNullElse(failure.getCause(), failure);
    if (cause != null && !(cause instanceof ApiException error && error.status() != UNAVAILABLE)) {
      return handleFailure(call, cause);
    }
    return journal
        .lastIndexIfLeader()
        .thenCompose(
            leaderIndex -> {
              if (leaderIndex.isPresent()) {
                return cause == null
                    ? CompletableFuture.completedFuture(response)
                    : CompletableFuture.failedFuture(cause);
              }
              return ForwardedRequest.isForwarded(call.request())
                  ? CompletableFuture.failedFuture(notLeaderError())
                  : retryLater(call, null);
            });
  }

  private static ApiException notLeaderError() {
    return new ApiException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
  }

  /**
   * Handles a failed request. A leader that was deposed, or whose disk is full, does not know
   * whether its last writes will be committed. The next leader does, so the request is passed on to
   * it, unless a {@code writeProblem} (such as a failed database) would stop that as well.
   */
  private CompletionStage<ApiResponse> handleFailure(Call call, Throwable cause) {
    boolean cannotCommit = !commands.acceptsCommands() || !journal.canWrite();
    if (cannotCommit
        && journal.writeProblem().isEmpty()
        && managers.members().size() > 1
        && cause instanceof ApiException error
        && error.status() == UNAVAILABLE) {
      return ForwardedRequest.isForwarded(call.request())
          ? CompletableFuture.failedFuture(
              new ApiException(ForwardedRequest.LEADERSHIP_LOST, error.message()))
          : retryLater(call, new LostAttempt(managers.selfId(), call.request().id(), error));
    }
    return CompletableFuture.failedFuture(cause);
  }

  private CompletionStage<ApiResponse> handleAsLeader(ApiRequest request, Call call) {
    if (!ForwardedRequest.isForwarded(request)) {
      return invoke(call.localHandler(), request);
    }
    ApiRequest identified =
        request
            .headers()
            .value(ForwardedApi.REQUEST_ID_HEADER)
            .map(request::withId)
            .orElse(request);
    return request
        .headers()
        .value(ForwardedApi.AFTER_INDEX_HEADER)
        .map(startIndex -> recoverResponse(identified, Long.parseLong(startIndex), call))
        .orElseGet(() -> invoke(call.localHandler(), identified));
  }

  private CompletionStage<ApiResponse> recoverResponse(
      ApiRequest request, long startIndex, Call call) {
    return approvals.recordRecoveredUse(
        request,
        ResponseRecovery.recoverOrExecute(history, request, startIndex, call.localHandler()));
  }

  private static CompletionStage<ApiResponse> invoke(Handler handler, ApiRequest request) {
    try {
      return handler.handle(request);
    } catch (ApiException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  private CompletionStage<ForwardedRequest.Outcome> send(
      Call call, String leader, InetSocketAddress address, @Nullable LostAttempt lost) {
    Map<String, String> extraHeaders =
        lost == null
            ? Map.of(ForwardedApi.REQUEST_ID_HEADER, call.id())
            : Map.of(
                ForwardedApi.REQUEST_ID_HEADER,
                lost.id(),
                ForwardedApi.AFTER_INDEX_HEADER,
                Long.toString(call.startIndex()));
    CompletableFuture<ForwardedRequest.Outcome> outcome =
        forwardedRequest.send(address, call.request(), extraHeaders).toCompletableFuture().copy();
    watchLeader(outcome, leader, address);
    return outcome;
  }

  /** Stops waiting for a hung leader once another one is elected, or none has been for too long. */
  private void watchLeader(
      CompletableFuture<ForwardedRequest.Outcome> outcome,
      String contactedLeader,
      InetSocketAddress address) {
    CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (outcome.isDone()) {
                return;
              }
              if (managers
                  .leader()
                  .filter(currentLeader -> !currentLeader.equals(contactedLeader))
                  .isPresent()) {
                outcome.complete(ForwardedRequest.unanswered(address, "another manager leads now"));
              } else if (leaderWait.isExhausted()) {
                outcome.complete(ForwardedRequest.unanswered(address, "no manager leads now"));
              } else {
                watchLeader(outcome, contactedLeader, address);
              }
            });
  }

  /** Queues the call for another attempt, or fails it if waiting for a leader is pointless. */
  private CompletionStage<ApiResponse> retryLater(Call call, @Nullable LostAttempt lost) {
    Optional<String> writeProblem = lost == null ? journal.writeProblem() : Optional.empty();
    boolean timedOut = System.nanoTime() - call.deadline() > 0 || leaderWait.isExhausted();
    if (writeProblem.isPresent() || timedOut) {
      return CompletableFuture.failedFuture(
          lost == null
              ? new ApiException(UNAVAILABLE, writeProblem.orElse(LeaderRoute.NO_LEADER))
              : lost.error());
    }
    return waiting.hold(call.deadline()).thenCompose(turn -> execute(call, lost));
  }
}
