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
public final class Gate {
  private static final int UNAVAILABLE = 503;
  private static final Pattern FREEING = Pattern.compile("/(services|nodes)/[^/]+/update|.*/prune");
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
  static final String EXISTS =
      "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
          + " join another one.";
  static final String NONE = "This node is not part of a swarm";

  /**
   * A client that sends this header with {@link #ALLOWED} accepts outdated data. The response then
   * carries the same header with the reason why the data may be outdated.
   */
  private static final String STALE = "X-Skep-Stale";

  private static final String ALLOWED = "allowed";

  /** How long requests wait on a manager that has just started and is still reading its log. */
  private static final Duration READING = Duration.ofSeconds(10);

  private static final long LOOK_AGAIN_MILLIS = 50;

  private final SwarmLifecycle lifecycle;

  public Gate(SwarmLifecycle lifecycle) {
    this.lifecycle = lifecycle;
  }

  /**
   * Returns the swarm. If this node is not a manager, throws {@link ApiException} 503 with Swarm's
   * message.
   */
  public ActiveSwarm manager() {
    return lifecycle.manager().orElseThrow(this::noManager);
  }

  /** Returns the 503 error of a non-manager: it is locked, a worker, or not in a swarm. */
  public ApiException noManager() {
    return new ApiException(UNAVAILABLE, whyNot());
  }

  /**
   * Wraps a handler that reads from a view: the current one, or a past one if the request has an
   * {@link AsOf} moment. In that case the response has a header with the index of the view.
   */
  public Handler ofView(ViewHandler handler) {
    return request ->
        AsOf.of(request.query(), request.headers())
            .map(moment -> ofPast(handler, request, moment))
            .orElseGet(() -> handler.handle(request, () -> manager().view().current()));
  }

  /**
   * Returns the time to treat as "now" for the view: the requested time, the time of the requested
   * event, or else the time at which the request arrived.
   */
  public Instant time(ApiRequest request, SwarmView view) {
    AsOf moment = AsOf.of(request.query(), request.headers()).orElse(null);
    if (moment instanceof AsOf.Time(Instant time)) {
      return time;
    }
    return moment == null
        ? request.receivedAt()
        : manager().history().after(view.index() - 1, 1).stream()
            .map(event -> event.recorded().meta().time())
            .findFirst()
            .orElse(request.receivedAt());
  }

  /**
   * Returns the view at a past moment. Fails with {@link ApiException} 404 if there was no swarm
   * then, and 400 if the moment is in the future.
   */
  public CompletionStage<SwarmView> view(AsOf moment, ApiRequest request) {
    return PastViews.at(manager(), moment, request);
  }

  /**
   * Returns the view at the start of a period. A start before the oldest state that can still be
   * restored is moved up to that state.
   */
  public CompletionStage<SwarmView> start(AsOf moment, ApiRequest request) {
    return index(moment, request)
        .thenCompose(
            index ->
                view(
                    new AsOf.Event(Math.max(index, PastViews.earliest(manager().view().current()))),
                    request));
  }

  /**
   * Returns the index of the last event at a moment. Fails with {@link ApiException} 400 if the
   * moment is in the future.
   */
  public CompletionStage<Long> index(AsOf moment, ApiRequest request) {
    return PastViews.index(manager(), moment, request);
  }

  private CompletionStage<ApiResponse> ofPast(
      ViewHandler handler, ApiRequest request, AsOf moment) {
    return view(moment, request)
        .thenCompose(
            view ->
                handler
                    .handle(request, () -> view)
                    .thenApply(answer -> answer.with(AsOf.HEADER, Long.toString(view.index()))));
  }

  /**
   * Runs a change on the leader, but its dry run on this manager, so that dry runs put no load on
   * the leader and a leader of an older release cannot mistake one for the real change.
   */
  public Handler changing(Handler change, Handler dryRun) {
    Handler real = leading(change);
    Handler tried = reading(dryRun);
    return request -> (request.isDryRun() ? tried : real).handle(request);
  }

  /**
   * Wraps a handler so that it runs on the leader. On a node that is not a manager, it runs locally
   * and reports the error.
   */
  public Handler leading(Handler handler) {
    return request ->
        mayFreeSpace(request)
            ? lifecycle.makeRoom().thenCompose(_ -> begun(() -> led(handler, request)))
            : begun(() -> led(handler, request));
  }

  /** Whether the request may free disk space: a delete, a prune, or a service or node update. */
  private static boolean mayFreeSpace(ApiRequest request) {
    return request.method().equals("DELETE") || FREEING.matcher(request.path()).matches();
  }

  private CompletionStage<ApiResponse> led(Handler handler, ApiRequest request) {
    ActiveSwarm swarm = lifecycle.manager().orElse(null);
    return swarm == null ? handler.handle(request) : swarm.leader().lead(request, handler);
  }

  /** Delays the response while a manager is starting, instead of refusing the request. */
  private CompletionStage<ApiResponse> begun(Supplier<CompletionStage<ApiResponse>> answer) {
    return isBeginning()
        ? waitWhile(this::isBeginning, System.nanoTime() + READING.toNanos())
            .thenCompose(known -> answer.get())
        : answer.get();
  }

  /** Completes once the condition is false, or at the deadline in {@link System#nanoTime} terms. */
  public static CompletionStage<Void> waitWhile(BooleanSupplier condition, long deadline) {
    return !condition.getAsBoolean() || System.nanoTime() - deadline > 0
        ? CompletableFuture.completedStage(null)
        : CompletableFuture.runAsync(
                () -> {},
                CompletableFuture.delayedExecutor(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS))
            .thenCompose(later -> waitWhile(condition, deadline));
  }

  private boolean isBeginning() {
    return lifecycle.manager().isEmpty()
        && (!lifecycle.settled().toCompletableFuture().isDone()
            || lifecycle.localStatus().error().equals(LocalNodeStatus.UNREAD_WORDS));
  }

  /**
   * Wraps a handler that reads from this manager's view. It runs once the view includes all changes
   * acknowledged before the request; if the view cannot catch up, the leader answers.
   */
  public Handler reading(Handler handler) {
    // A client with restricted read rights is served here, because forwarding drops the
    // restriction.
    return request ->
        begun(
            () ->
                request.isLimited()
                    ? viewing(handler).handle(request)
                    : asked(handler, request, leader -> leader.read(request, handler)));
  }

  /**
   * Like {@link #reading}, for handlers that only this daemon can run. If the view cannot catch up,
   * the request is refused.
   */
  public Handler viewing(Handler handler) {
    return request ->
        lifecycle.manager().isEmpty()
            ? upToDate(lifecycle).thenCompose(there -> handler.handle(request))
            : asked(
                handler,
                request,
                leader -> leader.upToDate().thenCompose(there -> handler.handle(request)));
  }

  private CompletionStage<ApiResponse> asked(
      Handler handler,
      ApiRequest request,
      Function<LeaderClient, CompletionStage<ApiResponse>> whole) {
    ActiveSwarm swarm = lifecycle.manager().orElse(null);
    if (swarm == null) {
      return handler.handle(request);
    }
    return takesStale(request)
        ? marked(handler, request, swarm.leader())
        : whole
            .apply(swarm.leader())
            .exceptionallyCompose(
                failure ->
                    isOver(lifecycle, swarm)
                        ? asked(handler, request, whole)
                        : CompletableFuture.failedStage(failure));
  }

  /**
   * Whether {@code swarm} is no longer this node's active swarm, because the node has left, was
   * demoted or has reopened since the request began. A read must then be repeated.
   */
  public static boolean isOver(SwarmLifecycle lifecycle, ActiveSwarm swarm) {
    return lifecycle.manager().filter(swarm::equals).isEmpty();
  }

  /**
   * Completes once this manager's view includes all changes acknowledged before this call.
   * Completes immediately if this node is not a manager, or if the client accepts outdated data.
   */
  public CompletionStage<Void> upToDate(ApiRequest request) {
    return takesStale(request) ? CompletableFuture.completedStage(null) : upToDate(lifecycle);
  }

  /**
   * Like {@link #upToDate(ApiRequest)}, without a request. Fails if this manager has not read its
   * log yet.
   */
  public static CompletionStage<Void> upToDate(SwarmLifecycle lifecycle) {
    ActiveSwarm swarm = lifecycle.manager().orElse(null);
    if (swarm != null) {
      return swarm.leader().upToDate();
    }
    String error = lifecycle.localStatus().error();
    return error.startsWith(LocalNodeStatus.UNREAD_WORDS)
        ? CompletableFuture.failedStage(new ApiException(UNAVAILABLE, error))
        : CompletableFuture.completedStage(null);
  }

  private static boolean takesStale(ApiRequest request) {
    return takesStale(request.headers());
  }

  public static boolean takesStale(Headers headers) {
    return headers.value(STALE).filter(ALLOWED::equalsIgnoreCase).isPresent();
  }

  private static CompletionStage<ApiResponse> marked(
      Handler handler, ApiRequest request, LeaderClient leader) {
    String stale = leader.stale().orElse(null);
    CompletionStage<ApiResponse> answer = handler.handle(request);
    return stale == null ? answer : answer.thenApply(fresh -> fresh.with(STALE, stale));
  }

  public boolean isWorker() {
    return lifecycle.manager().isEmpty() && whyNot().equals(WORKER);
  }

  private String whyNot() {
    return switch (lifecycle.state()) {
      case LOCKED -> LOCKED;
      case ACTIVE -> {
        String error = lifecycle.localStatus().error();
        yield error.startsWith(LocalNodeStatus.UNREAD_WORDS) ? error : WORKER;
      }
      case INACTIVE, PENDING, ERROR -> NO_MANAGER;
    };
  }

  /** Throws {@link ApiException} 503 if this daemon is in a swarm. */
  public void requireNone() {
    if (lifecycle.state() != LocalNodeState.INACTIVE) {
      throw new ApiException(UNAVAILABLE, EXISTS);
    }
  }

  /** Throws {@link ApiException} 503 if this daemon is not in a swarm. */
  public void requireAny() {
    if (lifecycle.state() == LocalNodeState.INACTIVE) {
      throw new ApiException(UNAVAILABLE, NONE);
    }
  }
}
