package io.skep.api.http;

import io.skep.access.Access;
import io.skep.access.Authorization;
import io.skep.access.Caller;
import io.skep.access.Denial;
import io.skep.access.Rights;
import io.skep.api.http.message.Headers;
import io.skep.model.Failures;
import io.skep.model.Principal;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches a request to its handler: checks the API version, reads the body, finds the route, and
 * converts errors to responses.
 */
final class RequestDispatcher {

  private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

  private final Router router;
  private final Limits limits;
  private final ActorSystem<?> system;
  private final Supplier<ApiVersion> oldestVersion;
  private final boolean fromManagers;
  private final String requestIdPrefix = Long.toString(System.currentTimeMillis(), 36);
  private final AtomicLong requestCount = new AtomicLong();

  /** For clients' requests; headers that only managers may send are ignored. */
  RequestDispatcher(Router router, ActorSystem<?> system, Supplier<ApiVersion> oldestVersion) {
    this(router, system, oldestVersion, false);
  }

  /** For requests from other managers, whose Docker Engines may support older API versions. */
  static RequestDispatcher forForwardedRequests(Router router, ActorSystem<?> system) {
    return new RequestDispatcher(router, system, () -> ApiVersion.MINIMUM, true);
  }

  private RequestDispatcher(
      Router router,
      ActorSystem<?> system,
      Supplier<ApiVersion> oldestVersion,
      boolean fromManagers) {
    this.router = router;
    this.limits = Limits.of(system.settings().config());
    this.system = system;
    this.oldestVersion = oldestVersion;
    this.fromManagers = fromManagers;
  }

  Limits limits() {
    return limits;
  }

  Optional<Router.Match> match(String method, RequestTarget target) {
    return router.match(method, target);
  }

  /** The Docker Engine's error for an unsupported API version; empty if it is supported. */
  Optional<ApiResponse> versionError(RequestTarget target) {
    if (target.version().isEmpty()) {
      return Optional.empty();
    }
    ApiVersion requested = target.version().get();
    if (requested.compareTo(ApiVersion.MAXIMUM) > 0) {
      return Optional.of(
          ApiResponse.error(
              400,
              "client version %s is too new. Maximum supported API version is %s"
                  .formatted(target.versionText(), ApiVersion.MAXIMUM)));
    }
    ApiVersion minimum = oldestVersion.get();
    return requested.compareTo(minimum) < 0
        ? Optional.of(tooOld(requested, target.versionText(), minimum))
        : Optional.empty();
  }

  /** Clients older than 1.24 print the body as it is, so the engine sends them plain text. */
  private static ApiResponse tooOld(ApiVersion requested, String text, ApiVersion minimum) {
    String message =
        "client version "
            + text
            + " is too old. Minimum supported API version is "
            + minimum
            + ", please upgrade your client to a newer version";
    return requested.compareTo(ApiVersion.MINIMUM) < 0
        ? ApiResponse.text(400, message + "\n").with("X-Content-Type-Options", "nosniff")
        : ApiResponse.error(400, message);
  }

  /** Handles a request that another manager has forwarded. */
  CompletionStage<HttpResponse> handle(
      HttpRequest request, Principal principal, BooleanSupplier clientLeft) {
    RequestTarget target = RequestTarget.parse(rawTarget(request));
    Optional<Denial> denial = Authorization.check(Caller.ofApi(principal), Access.CLIENT);
    if (denial.isPresent()) {
      request.discardEntityBytes(system);
      return CompletableFuture.completedFuture(
          PekkoResponses.of(ApiResponse.error(denial.get().status(), denial.get().message())));
    }
    return body(request)
        .thenCompose(
            body ->
                dispatch(
                    request.method().name(),
                    target,
                    principal,
                    headers(request),
                    body,
                    clientLeft,
                    Rights.ALL,
                    null))
        .exceptionally(failure -> errorResponse(request.method().name(), target, failure))
        .thenApply(PekkoResponses::of);
  }

  /**
   * Handles a request; errors become responses, so the stage never fails. {@code readRights} limit
   * what the client may see; {@code attachment} is work of the authorization to be reused.
   */
  CompletionStage<ApiResponse> dispatch(
      String method,
      RequestTarget target,
      Principal principal,
      Headers headers,
      ByteString body,
      BooleanSupplier clientLeft,
      Rights readRights,
      ApiRequest.@Nullable Attachment attachment) {
    Optional<ApiResponse> refusal = versionError(target);
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(refusal.get());
    }
    Optional<Router.Match> match = match(method, target);
    if (match.isEmpty()) {
      return CompletableFuture.completedFuture(ApiResponse.error(404, "page not found"));
    }
    Optional<ApiResponse> malformed =
        QueryValidation.refusal(method, target)
            .or(() -> DryRunRoutes.refuseUnsupported(method, target));
    if (malformed.isPresent()) {
      return CompletableFuture.completedFuture(malformed.get());
    }
    try {
      return match
          .get()
          .handler()
          .handle(
              toApiRequest(
                  method,
                  target,
                  principal,
                  match.get(),
                  headers,
                  body,
                  clientLeft,
                  readRights,
                  attachment))
          .exceptionally(failure -> errorResponse(method, target, failure));
    } catch (RuntimeException thrown) {
      return CompletableFuture.completedFuture(errorResponse(method, target, thrown));
    }
  }

  private ApiRequest toApiRequest(
      String method,
      RequestTarget target,
      Principal principal,
      Router.Match match,
      Headers headers,
      ByteString body,
      BooleanSupplier clientLeft,
      Rights readRights,
      ApiRequest.@Nullable Attachment attachment) {
    return new ApiRequest(
        requestIdPrefix + "-" + requestCount.incrementAndGet(),
        principal,
        Instant.now(),
        target.version().orElse(ApiVersion.MAXIMUM),
        target.version().isPresent(),
        method,
        target.path(),
        match.variables(),
        target.rawQuery(),
        Query.parse(target.rawQuery()),
        fromManagers ? headers : headers.without(ForwardedApi::isManagerOnly),
        body,
        clientLeft,
        readRights,
        attachment);
  }

  private CompletionStage<ByteString> body(HttpRequest request) {
    if (request.entity() instanceof HttpEntity.Strict strict) {
      return strict.getData().size() <= limits.max(Limit.REQUEST_BYTES)
          ? CompletableFuture.completedFuture(strict.getData())
          : CompletableFuture.failedFuture(RequestBody.tooLarge(limits, strict.getData().size()));
    }
    return request
        .entity()
        .withSizeLimit(limits.max(Limit.REQUEST_BYTES))
        .getDataBytes()
        .runFold(ByteString.emptyByteString(), ByteString::concat, system)
        // Continue on Pekko's dispatcher; otherwise later stages would run on the common pool.
        .thenApplyAsync(Function.identity(), system.executionContext());
  }

  private ApiResponse errorResponse(String method, RequestTarget target, Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    ApiException refusal =
        switch (cause) {
          case ApiException expected -> expected;
          case EntityStreamSizeException large ->
              RequestBody.tooLarge(
                  limits,
                  large.actualSize().isDefined()
                      ? (Long) large.actualSize().get()
                      : large.limit() + 1);
          default -> unexpected(method, target, cause);
        };
    return ApiResponse.error(refusal.status(), refusal.message());
  }

  private static ApiException unexpected(String method, RequestTarget target, Throwable cause) {
    LOG.error("{} {} failed", method, target.path(), cause);
    return new ApiException(500, String.valueOf(cause.getMessage()));
  }

  private static String rawTarget(HttpRequest request) {
    return request
        .getHeader("Raw-Request-URI")
        .map(HttpHeader::value)
        .orElseGet(() -> request.getUri().toString());
  }

  private static Headers headers(HttpRequest request) {
    List<Headers.Header> headers = new ArrayList<>();
    for (HttpHeader header : request.getHeaders()) {
      headers.add(new Headers.Header(header.name(), header.value()));
    }
    headers.add(new Headers.Header("Content-Type", request.entity().getContentType().toString()));
    return new Headers(headers);
  }
}
