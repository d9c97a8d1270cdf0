package io.skep.api.access;

import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.AccessEvent.ApprovalReturned;
import io.skep.entity.access.AccessEvent.ApprovalUsed;
import io.skep.model.Cause;
import io.skep.model.Meta;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to record the steps of an approval, a second person's consent to an API request.
 * It is requested, then used, and "returned" (valid again) if Docker Engine refused the attempt.
 */
record ApprovalLog(ManagerGate gate, AccessLog accessLog) {
  private static final String PATH = InternalRequest.PATH_PREFIX + "approval";

  /** The message to the leader. Exactly one of {@code used} and {@code returned} is set. */
  private record Step(
      String request, @Nullable ApprovalUsed used, @Nullable ApprovalReturned returned) {}

  /** Adds the internal route on which the leader receives the messages of other managers. */
  static void addTo(Router.Builder routes, ManagerGate gate) {
    routes.post(PATH, gate.onLeader(request -> store(gate, request)));
  }

  CompletionStage<Void> write(IncomingRequest request, ApprovalRequested requested) {
    return accessLog.recordApprovalRequest(request, requested);
  }

  CompletionStage<Void> write(IncomingRequest request, ApprovalUsed used) {
    return send(request, new Step(requestLine(request), used, null));
  }

  CompletionStage<Void> write(IncomingRequest request, ApprovalReturned returned) {
    return send(request, new Step(requestLine(request), null, returned));
  }

  private static String requestLine(IncomingRequest request) {
    return request.head().method() + " " + request.target().path();
  }

  private CompletionStage<Void> send(IncomingRequest request, Step step) {
    return InternalRequest.send(gate, request.principal(), PATH, step, local -> store(gate, local));
  }

  private static CompletionStage<ApiResponse> store(ManagerGate gate, ApiRequest request) {
    Step step = InternalRequest.parseBody(request, Step.class);
    Meta meta =
        new Meta(
            request.receivedAt(), request.principal(), Cause.command(request.id(), step.request()));
    return gate.activeSwarm()
        .commands()
        .changeAccess(
            step.used() != null ? step.used() : Objects.requireNonNull(step.returned()), meta)
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(done -> ApiResponse.empty(204));
  }
}
