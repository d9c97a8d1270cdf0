package io.skep.api.idempotency;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.resource.ErrorResponses;
import io.skep.entity.CommandResult;
import io.skep.entity.request.Answer;
import io.skep.entity.request.Request;
import io.skep.entity.request.RequestCommand.AnswerRequest;
import io.skep.entity.request.RequestCommand.BeginRequest;
import io.skep.entity.request.RequestDecider;
import io.skep.entity.request.RequestEvent;
import io.skep.model.EntityKind;
import io.skep.model.Failures;
import io.skep.model.Sha256;
import io.skep.state.LoggedEvent;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A request with an {@code Idempotency-Key}, as it is recorded in the event log.
 *
 * <p>The start of the request is recorded before it is executed, and all resulting events name the
 * request as their cause. So if a manager fails before the response is recorded, the log shows
 * whether the request was executed.
 */
final class IdempotentRequest {
  private static final int UNAVAILABLE = 503;
  private static final Executor DISK_EXECUTOR = Thread::startVirtualThread;

  private final ActiveSwarm swarm;
  private final String id;
  private final String digest;
  private final ApiRequest request;
  private final Duration keyRetention;

  IdempotentRequest(ActiveSwarm swarm, String key, ApiRequest request, Duration keyRetention) {
    this.keyRetention = keyRetention;
    this.swarm = swarm;
    this.id = HexFormat.of().formatHex(Sha256.of(key));
    this.request = request.withId("key-" + id);
    byte[] content =
        ByteString.fromString(
                request.method() + " " + request.path() + "?" + request.rawQuery() + "\n")
            .concat(request.body())
            .toArray();
    this.digest = HexFormat.of().formatHex(Sha256.of(content));
  }

  /** A hash of the key, which does not reveal the key itself. */
  String id() {
    return id;
  }

  /** A hash of the method, path, query and body. */
  String digest() {
    return digest;
  }

  static ApiException mismatchError() {
    return new ApiException(
        422,
        "this Idempotency-Key was used for another request before (expected: the same method, path"
            + " and body, or another key)");
  }

  static ApiResponse markReplayed(ApiResponse response) {
    return response.with("Idempotency-Replayed", "true");
  }

  /** Returns the recorded response, or calls the handler, at most once. */
  CompletionStage<ApiResponse> execute(Handler handler) {
    return CompletableFuture.supplyAsync(this::readRecorded, DISK_EXECUTOR)
        .thenCompose(
            recordedRequest ->
                recordedRequest.isEmpty()
                    ? begin().thenCompose(begun -> runHandler(handler, false))
                    : replayOrRecover(recordedRequest.get().answer(), handler));
  }

  private CompletionStage<ApiResponse> replayOrRecover(@Nullable Answer recorded, Handler handler) {
    return recorded == null
        ? recover(handler)
        : CompletableFuture.completedFuture(markReplayed(response(recorded)));
  }

  /** Reads what is recorded for the key; throws if the key was used for a different request. */
  private Optional<Request> readRecorded() {
    @Nullable Request state = null;
    for (LoggedEvent event : events()) {
      if (event.recorded().event() instanceof RequestEvent requestEvent
          && new RequestDecider().apply(state, requestEvent, event.recorded().meta())
              instanceof Request next) {
        state = next;
      }
    }
    if (state == null || state.begunAt().isBefore(request.receivedAt().minus(keyRetention))) {
      return Optional.empty();
    }
    if (!swarm.secretBox().decrypt(state.digest()).equals(digest)) {
      throw mismatchError();
    }
    return Optional.of(state);
  }

  private List<LoggedEvent> events() {
    return swarm.history().of(EntityKind.REQUEST.persistenceId(id)).toList();
  }

  private CompletionStage<?> begin() {
    BeginRequest begin =
        // The digest is stored encrypted ("sealed").
        new BeginRequest(swarm.secretBox().seal(digest), request.receivedAt().minus(keyRetention));
    return swarm
        .commands()
        .idempotentRequest(id, begin, ErrorResponses.commandMeta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireDone(commandResult);
              return commandResult;
            });
  }

  /** Handles a request that began but has no recorded response, by looking for its events. */
  private CompletionStage<ApiResponse> recover(Handler handler) {
    return CompletableFuture.supplyAsync(this::responseFromLog, DISK_EXECUTOR)
        .thenCompose(
            recovered ->
                recovered.isPresent()
                    ? recordResponse(recovered.get())
                    : runHandler(handler, true));
  }

  /**
   * Calls the handler and records the response, unless it is 503. A retry may be refused because
   * the first attempt has taken effect in the meantime; it then gets the response for that effect.
   */
  private CompletionStage<ApiResponse> runHandler(Handler handler, boolean isRetry) {
    return invoke(handler)
        .handle(IdempotentRequest::toResponse)
        .thenCompose(
            response -> {
              Optional<ApiResponse> firstAttempt =
                  isRetry && response.status() >= 300 ? responseFromLog() : Optional.empty();
              return response.status() == UNAVAILABLE
                  ? CompletableFuture.completedFuture(response)
                  : recordResponse(firstAttempt.orElse(response));
            });
  }

  private CompletionStage<ApiResponse> invoke(Handler handler) {
    try {
      return handler.handle(request);
    } catch (ApiException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private static ApiResponse toResponse(
      @Nullable ApiResponse response, @Nullable Throwable failure) {
    if (response != null) {
      return response;
    }
    Throwable cause = failure == null ? null : Failures.unwrap(failure);
    if (cause instanceof ApiException refused) {
      return ApiResponse.error(refused.status(), refused.message());
    }
    throw new CompletionException(cause);
  }

  /** Derives a response from the events that the request has caused; empty if there are none. */
  private Optional<ApiResponse> responseFromLog() {
    long beginIndex =
        events().stream()
            .filter(event -> event.recorded().event() instanceof RequestEvent.RequestBegun)
            .mapToLong(LoggedEvent::index)
            .max()
            .orElse(Long.MAX_VALUE);
    return ResponseRecovery.fromLog(swarm.history(), request, beginIndex);
  }

  private CompletionStage<ApiResponse> recordResponse(ApiResponse response) {
    if (!(response.body() instanceof ApiResponse.InMemory buffered)) {
      throw new IllegalStateException(request.path() + " answers a stream; it takes no key");
    }
    AnswerRequest command =
        new AnswerRequest(
            new Answer(
                response.status(),
                response.contentType().orElse(null),
                buffered.bytes().utf8String()));
    return swarm
        .commands()
        .idempotentRequest(id, command, ErrorResponses.commandMeta(request))
        .thenApply(
            commandResult -> {
              if (commandResult instanceof CommandResult.Unavailable unavailable) {
                throw new ApiException(UNAVAILABLE, unavailable.reason());
              }
              return response;
            });
  }

  private static ApiResponse response(Answer answer) {
    return new ApiResponse(
        answer.status(),
        Optional.ofNullable(answer.contentType()),
        List.of(),
        new ApiResponse.InMemory(ByteString.fromString(answer.body())));
  }
}
