package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Handler;
import io.skep.api.http.message.Headers;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Wraps route handlers for swarm objects: checks that this daemon is a manager, forwards writes to
 * the leader, and delays reads until the view (this manager's copy of the swarm state) is current.
 */
public final class ManagerGate {
  private static final int UNAVAILABLE = 503;
  private static final Pattern SPACE_FREEING_PATHS =
      Pattern.compile("/(services|nodes)/[^/]+/update|.*/prune");
  public static final String NO_MANAGER =
      "This node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to"
          + " connect this node to swarm and try again.";
  static final String LOCKED =
      "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker"
          + " swarm unlock\" to unlock it.";
  static final String WORKER =
      "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster"
          + " state. Please run this command on a manager node or promote the current node to a"
          + " manager.";
  static final String ALREADY_IN_SWARM =
      "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
          + " join another one.";
  static final String NOT_IN_SWARM = "This node is not part of a swarm";

  /**
   * A client that sends this header with {@link #STALE_ALLOWED} accepts outdated data. The response
   * then carries the same header with the reason why the data may be outdated.
   */
  private static final String STALE_HEADER = "X-Skep-Stale";

  private static final String STALE_ALLOWED = "allowed";

  /** How long requests wait on a manager that has just started and is still reading its log. */
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(10);

  private static final long POLL_INTERVAL_MILLIS = 50;

  private final SwarmLifecycle lifecycle;

  public ManagerGate(SwarmLifecycle lifecycle) {
    this.lifecycle = lifecycle;
  }

  /** Returns the swarm; throws {@link ApiException} 503 if this node is not a manager. */
  public ActiveSwarm activeSwarm() {
    return lifecycle.activeSwarm().orElseThrow(this::notManagerError);
  }

  public ApiException notManagerError() {
    return new ApiException(UNAVAILABLE, noManagerMessage());
  }

  /**
   * Wraps a handler that reads from a view: the current one, or a past one if the request has an
   * {@link AsOf} moment. In that case the response has a header with the index of the view.
   */
  public Handler withView(ViewHandler handler) {
    return request ->
        AsOf.of(request.query(), request.headers())
            .map(moment -> handleAsOf(handler, request, moment))
            .orElseGet(() -> handler.handle(request, () -> activeSwarm().view().current()));
  }

  /**
   * Returns the time to treat as "now" for the view: the requested time, the time of the requested
   * event, or else the time at which the request arrived.
   */
  public Instant effectiveTime(ApiRequest request, SwarmView view) {
    AsOf moment = AsOf.of(request.query(), request.headers()).orElse(null);
    if (moment instanceof AsOf.Time(Instant time)) {
      return time;
    }
    return moment == null
        ? request.receivedAt()
        : activeSwarm().history().eventsAfter(view.index() - 1, 1).stream()
            .map(event -> event.recorded().meta().time())
            .findFirst()
            .orElse(request.receivedAt());
  }

  /** Returns a past view. Fails with status 404 before the swarm existed, 400 in the future. */
  public CompletionStage<SwarmView> view(AsOf moment, ApiRequest request) {
    return PastViews.at(activeSwarm(), moment, request);
  }

  /** Like {@link #view}, but a moment that is too old gives the oldest view that is available. */
  public CompletionStage<SwarmView> viewOrOldest(AsOf moment, ApiRequest request) {
    return index(moment, request)
        .thenCompose(
            index ->
                view(
                    new AsOf.Event(
                        Math.max(
                            index,
                            PastViews.oldestRestorableIndex(activeSwarm().view().current()))),
                    request));
  }

  /** Returns the index of the last event at a moment. Fails with status 400 in the future. */
  public CompletionStage<Long> index(AsOf moment, ApiRequest request) {
    return PastViews.index(activeSwarm(), moment, request);
  }

  private CompletionStage<ApiResponse> handleAsOf(
      ViewHandler handler, ApiRequest request, AsOf moment) {
    return view(moment, request)
        .thenCompose(
            view ->
                handler
                    .handle(request, () -> view)
                    .thenApply(
                        response -> response.with(AsOf.HEADER, Long.toString(view.index()))));
  }

  /**
   * Runs a change on the leader, but its dry run on this manager, so that dry runs put no load on
   * the leader and a leader of an older release cannot mistake one for the real change.
   */
  public Handler onLeaderWithDryRun(Handler change, Handler dryRun) {
    Handler onLeader = onLeader(change);
    Handler local = consistentRead(dryRun);
    return request -> (request.isDryRun() ? local : onLeader).handle(request);
  }

  /** Wraps a handler to run on the leader. A non-manager runs it locally, to return its error. */
  public Handler onLeader(Handler handler) {
    return request ->
        mayFreeSpace(request)
            ? lifecycle
                .releaseDiskReserve()
                .thenCompose(_ -> afterStartup(() -> runOnLeader(handler, request)))
            : afterStartup(() -> runOnLeader(handler, request));
  }

  /** Whether the request may free disk space, so that it may write even when the disk is full. */
  private static boolean mayFreeSpace(ApiRequest request) {
    return request.method().equals("DELETE")
        || SPACE_FREEING_PATHS.matcher(request.path()).matches();
  }

  private CompletionStage<ApiResponse> runOnLeader(Handler handler, ApiRequest request) {
    ActiveSwarm swarm = lifecycle.activeSwarm().orElse(null);
    return swarm == null ? handler.handle(request) : swarm.leader().runOnLeader(request, handler);
  }

  /** Delays the response while a manager is starting, instead of refusing the request. */
  private CompletionStage<ApiResponse> afterStartup(
      Supplier<CompletionStage<ApiResponse>> response) {
    return isStarting()
        ? waitWhile(this::isStarting, System.nanoTime() + STARTUP_TIMEOUT.toNanos())
            .thenCompose(ignored -> response.get())
        : response.get();
  }

  /** Completes once the condition is false, or at the deadline in {@link System#nanoTime} terms. */
  public static CompletionStage<Void> waitWhile(BooleanSupplier condition, long deadline) {
    return !condition.getAsBoolean() || System.nanoTime() - deadline > 0
        ? CompletableFuture.completedStage(null)
        : CompletableFuture.runAsync(
                () -> {},
                CompletableFuture.delayedExecutor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS))
            .thenCompose(later -> waitWhile(condition, deadline));
  }

  private boolean isStarting() {
    return lifecycle.activeSwarm().isEmpty()
        && (!lifecycle.membershipKnown().toCompletableFuture().isDone()
            || lifecycle.localStatus().error().equals(LocalNodeStatus.LOG_UNREAD_ERROR));
  }

  /**
   * Wraps a handler that reads from this manager's view. It runs once the view includes all changes
   * acknowledged before the request; if the view cannot catch up, the leader answers.
   */
  public Handler consistentRead(Handler handler) {
    // A client with restricted read rights is served here, because forwarding drops the
    // restriction.
    return request ->
        afterStartup(
            () ->
                request.isRestricted()
                    ? onThisNode(handler).handle(request)
                    : read(handler, request, leader -> leader.read(request, handler)));
  }

  /**
   * Like {@link #consistentRead}, for handlers that only this daemon can run. If the view cannot
   * catch up, the request is refused.
   */
  public Handler onThisNode(Handler handler) {
    return request ->
        lifecycle.activeSwarm().isEmpty()
            ? upToDate(lifecycle).thenCompose(ignored -> handler.handle(request))
            : read(
                handler,
                request,
                leader -> leader.upToDate().thenCompose(ignored -> handler.handle(request)));
  }

  private CompletionStage<ApiResponse> read(
      Handler handler,
      ApiRequest request,
      Function<LeaderClient, CompletionStage<ApiResponse>> consistentRead) {
    ActiveSwarm swarm = lifecycle.activeSwarm().orElse(null);
    if (swarm == null) {
      return handler.handle(request);
    }
    return acceptsStale(request)
        ? readMarkingStale(handler, request, swarm.leader())
        : consistentRead
            .apply(swarm.leader())
            .exceptionallyCompose(
                failure ->
                    isSuperseded(lifecycle, swarm)
                        ? read(handler, request, consistentRead)
                        : CompletableFuture.failedStage(failure));
  }

  /**
   * Whether {@code swarm} is no longer this node's active swarm, because the node has left, was
   * demoted or has reopened the swarm since the request began. A read must then be repeated.
   */
  public static boolean isSuperseded(SwarmLifecycle lifecycle, ActiveSwarm swarm) {
    return lifecycle.activeSwarm().filter(swarm::equals).isEmpty();
  }

  /**
   * Completes once this manager's view includes all changes acknowledged before this call.
   * Completes immediately if this node is not a manager, or if the client accepts outdated data.
   */
  public CompletionStage<Void> upToDate(ApiRequest request) {
    return acceptsStale(request) ? CompletableFuture.completedStage(null) : upToDate(lifecycle);
  }

  /** Like {@link #upToDate(ApiRequest)}; fails if this manager has not read its log yet. */
  public static CompletionStage<Void> upToDate(SwarmLifecycle lifecycle) {
    ActiveSwarm swarm = lifecycle.activeSwarm().orElse(null);
    if (swarm != null) {
      return swarm.leader().upToDate();
    }
    String error = lifecycle.localStatus().error();
    return error.startsWith(LocalNodeStatus.LOG_UNREAD_ERROR)
        ? CompletableFuture.failedStage(new ApiException(UNAVAILABLE, error))
        : CompletableFuture.completedStage(null);
  }

  private static boolean acceptsStale(ApiRequest request) {
    return acceptsStale(request.headers());
  }

  public static boolean acceptsStale(Headers headers) {
    return headers.value(STALE_HEADER).filter(STALE_ALLOWED::equalsIgnoreCase).isPresent();
  }

  private static CompletionStage<ApiResponse> readMarkingStale(
      Handler handler, ApiRequest request, LeaderClient leader) {
    String stale = leader.staleReason().orElse(null);
    CompletionStage<ApiResponse> response = handler.handle(request);
    return stale == null
        ? response
        : response.thenApply(unmarked -> unmarked.with(STALE_HEADER, stale));
  }

  public boolean isWorker() {
    return lifecycle.activeSwarm().isEmpty() && noManagerMessage().equals(WORKER);
  }

  private String noManagerMessage() {
    return switch (lifecycle.state()) {
      case LOCKED -> LOCKED;
      case ACTIVE -> {
        String error = lifecycle.localStatus().error();
        yield error.startsWith(LocalNodeStatus.LOG_UNREAD_ERROR) ? error : WORKER;
      }
      case INACTIVE, PENDING, ERROR -> NO_MANAGER;
    };
  }

  public void requireNotInSwarm() {
    if (lifecycle.state() != LocalNodeState.INACTIVE) {
      throw new ApiException(UNAVAILABLE, ALREADY_IN_SWARM);
    }
  }

  public void requireInSwarm() {
    if (lifecycle.state() == LocalNodeState.INACTIVE) {
      throw new ApiException(UNAVAILABLE, NOT_IN_SWARM);
    }
  }
}
