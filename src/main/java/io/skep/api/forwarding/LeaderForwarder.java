package io.skep.api.forwarding;

import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.Handler;
import io.skep.api.idempotency.LostAnswer;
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
  private static final Duration LOOK_AFTER = Duration.ofMillis(500);
  private static final int UNAVAILABLE = 503;

  private final Managers managers;
  private final LiveView view;
  private final LeaderCommands commands;
  private final ForwardedRequest forwardedRequest;
  private final Function<String, Optional<InetSocketAddress>> address;
  private final SwarmHistory history;
  private final LeaderRoute.Journal journal;
  private final LongSupplier deadline;
  private final LeaderWaitBudget leaderWait;
  private final HeldRequests held;
  private final ApprovalUses approvals;

  /**
   * Creates a forwarder.
   *
   * @param commands knows whether this manager is the leader
   * @param address returns the control address of a manager, if known
   * @param history finds the result of a request whose leader failed
   * @param deadline returns the time until which a new request waits for a leader
   * @param leaderWait the time that all requests together may wait for a leader
   */
  LeaderForwarder(
      Managers managers,
      LiveView view,
      LeaderCommands commands,
      ForwardedRequest forwardedRequest,
      Function<String, Optional<InetSocketAddress>> address,
      SwarmHistory history,
      LeaderRoute.Journal journal,
      LongSupplier deadline,
      LeaderWaitBudget leaderWait) {
    this.managers = managers;
    this.view = view;
    this.commands = commands;
    this.forwardedRequest = forwardedRequest;
    this.address = address;
    this.history = history;
    this.journal = journal;
    this.deadline = deadline;
    this.leaderWait = leaderWait;
    this.approvals = new ApprovalUses(view, commands, history);
    this.held =
        new HeldRequests(
            () -> commands.hasLeader() || leaderWait.isOver() || journal.trouble().isPresent());
  }

  /**
   * Executes a request on the leader.
   *
   * @param here handles the request if this manager is the leader
   */
  CompletionStage<ApiResponse> lead(ApiRequest request, Handler here) {
    Call call =
        new Call(
            request,
            approvals.guarding(here),
            // Six characters tell the managers apart, and keep the request id short enough to type.
            "%.6s-%s".formatted(managers.self(), request.id()),
            view.current().index(),
            deadline.getAsLong());
    return held.isAnyWaiting() && !commands.hasLeader() && !ForwardedRequest.isForwarded(request)
        ? later(call, null)
        : lead(call, null);
  }

  /**
   * A request on its way to the leader.
   *
   * @param id identifies the request on other managers
   * @param after an event index from before the request, where the search for its result starts
   */
  private record Call(ApiRequest request, Handler here, String id, long after, long deadline) {}

  /**
   * An attempt that a leader received but did not respond to. The next leader can find out from the
   * journal whether the request was executed.
   *
   * @param id identifies the request on the leader that did not respond
   */
  private record Lost(String leader, String id, ApiException words) {}

  private CompletionStage<ApiResponse> lead(Call call, @Nullable Lost lost) {
    if (commands.hasLeader() && (lost == null || !lost.leader().equals(managers.self()))) {
      return answer(call, lost);
    }
    if (ForwardedRequest.isForwarded(call.request())) {
      return CompletableFuture.failedFuture(notHere());
    }
    return managers
        .leader()
        .filter(id -> !id.equals(managers.self()) && (lost == null || !id.equals(lost.leader())))
        .flatMap(id -> address.apply(id).map(at -> pass(call, id, at, lost)))
        .orElseGet(() -> later(call, lost));
  }

  private CompletionStage<ApiResponse> pass(
      Call call, String leader, InetSocketAddress address, @Nullable Lost lost) {
    return send(call, leader, address, lost)
        .thenCompose(
            passed ->
                switch (passed) {
                  case ForwardedRequest.Answered it -> {
                    held.heard();
                    yield CompletableFuture.completedFuture(it.response());
                  }
                  case ForwardedRequest.NotHere it -> later(call, lost);
                  case ForwardedRequest.Unanswered it ->
                      later(
                          call, new Lost(leader, lost == null ? call.id() : lost.id(), it.words()));
                });
  }

  /** Executes the request on this manager, which is the leader. */
  private CompletionStage<ApiResponse> answer(Call call, @Nullable Lost lost) {
    ApiRequest request = call.request();
    if (lost != null) {
      return recovered(request.withId(lost.id()), call.after(), call);
    }
    long length = journal.length();
    return perform(request, call)
        .handle(
            (answer, failure) ->
                failure == null && journal.length() > length
                    ? CompletableFuture.completedFuture(answer)
                    : checked(call, answer, failure))
        .thenCompose(done -> done);
  }

  /**
   * Checks the response of a request that wrote nothing. A write proves leadership, since a
   * majority has accepted it. A read or a refusal may be based on an outdated view, so it is only
   * valid if this manager is still the leader.
   */
  private CompletionStage<ApiResponse> checked(
      Call call, @Nullable ApiResponse answer, @Nullable Throwable failure) {
    Throwable why =
        failure == null ? null : Objects.requireNonNullElse(failure.getCause(), failure);
    if (why != null && !(why instanceof ApiException words && words.status() != UNAVAILABLE)) {
      return failed(call, why);
    }
    return journal
        .lengthIfLeading()
        .thenCompose(
            led -> {
              if (led.isPresent()) {
                return why == null
                    ? CompletableFuture.completedFuture(answer)
                    : CompletableFuture.failedFuture(why);
              }
              return ForwardedRequest.isForwarded(call.request())
                  ? CompletableFuture.failedFuture(notHere())
                  : later(call, null);
            });
  }

  private static ApiException notHere() {
    return new ApiException(ForwardedRequest.NOT_HERE, "this manager does not lead");
  }

  /**
   * Handles a failed request. A leader that was deposed, or whose disk is full, does not know
   * whether its last writes will be committed. The next leader does, so the request is passed on to
   * it.
   */
  private CompletionStage<ApiResponse> failed(Call call, Throwable why) {
    boolean ceased = !commands.hasLeader() || !journal.writes();
    if (ceased
        && journal.trouble().isEmpty()
        && managers.members().size() > 1
        && why instanceof ApiException words
        && words.status() == UNAVAILABLE) {
      return ForwardedRequest.isForwarded(call.request())
          ? CompletableFuture.failedFuture(new ApiException(ForwardedRequest.LOST, words.words()))
          : later(call, new Lost(managers.self(), call.request().id(), words));
    }
    return CompletableFuture.failedFuture(why);
  }

  private CompletionStage<ApiResponse> perform(ApiRequest request, Call call) {
    if (!ForwardedRequest.isForwarded(request)) {
      return attempt(call.here(), request);
    }
    ApiRequest known =
        request.headers().value(ForwardedApi.REQUEST).map(request::withId).orElse(request);
    return request
        .headers()
        .value(ForwardedApi.AFTER)
        .map(after -> recovered(known, Long.parseLong(after), call))
        .orElseGet(() -> attempt(call.here(), known));
  }

  private CompletionStage<ApiResponse> recovered(ApiRequest request, long after, Call call) {
    return approvals.noting(request, LostAnswer.find(history, request, after, call.here()));
  }

  private static CompletionStage<ApiResponse> attempt(Handler handler, ApiRequest request) {
    try {
      return handler.handle(request);
    } catch (ApiException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  private CompletionStage<ForwardedRequest.Passed> send(
      Call call, String leader, InetSocketAddress address, @Nullable Lost lost) {
    Map<String, String> more =
        lost == null
            ? Map.of(ForwardedApi.REQUEST, call.id())
            : Map.of(
                ForwardedApi.REQUEST, lost.id(), ForwardedApi.AFTER, Long.toString(call.after()));
    CompletableFuture<ForwardedRequest.Passed> passed =
        forwardedRequest.send(address, call.request(), more).toCompletableFuture().copy();
    watch(passed, leader, address);
    return passed;
  }

  /**
   * Stops waiting for a leader that hangs, once another manager leads or there has been no leader
   * for too long.
   */
  private void watch(
      CompletableFuture<ForwardedRequest.Passed> passed, String asked, InetSocketAddress address) {
    CompletableFuture.delayedExecutor(LOOK_AFTER.toMillis(), TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (passed.isDone()) {
                return;
              }
              if (managers.leader().filter(now -> !now.equals(asked)).isPresent()) {
                passed.complete(ForwardedRequest.unanswered(address, "another manager leads now"));
              } else if (leaderWait.isOver()) {
                passed.complete(ForwardedRequest.unanswered(address, "no manager leads now"));
              } else {
                watch(passed, asked, address);
              }
            });
  }

  /** Queues the call for another attempt, or fails it if waiting for a leader is pointless. */
  private CompletionStage<ApiResponse> later(Call call, @Nullable Lost lost) {
    Optional<String> why = lost == null ? journal.trouble() : Optional.empty();
    boolean over = System.nanoTime() - call.deadline() > 0 || leaderWait.isOver();
    if (why.isPresent() || over) {
      return CompletableFuture.failedFuture(
          lost == null
              ? new ApiException(UNAVAILABLE, why.orElse(LeaderRoute.NO_LEADER))
              : lost.words());
    }
    return held.hold(call.deadline()).thenCompose(turn -> lead(call, lost));
  }
}
