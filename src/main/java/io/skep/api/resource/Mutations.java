package io.skep.api.resource;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.model.EntityKind;
import io.skep.model.Failures;
import io.skep.model.Meta;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs requests that change the swarm, and records refusals in the audit trail. */
public final class Mutations {
  private Mutations() {}

  /** Changes one object, identified by the name or ID that the client sent. */
  @FunctionalInterface
  public interface ObjectMutation {
    CompletionStage<ApiResponse> run(ActiveSwarm swarm, ApiRequest request, String nameOrId);
  }

  /** Returns a handler that mutates the object named by the only variable in the path. */
  public static Handler handlerFor(ManagerGate gate, EntityKind kind, ObjectMutation mutation) {
    return request -> {
      ActiveSwarm swarm = gate.activeSwarm();
      String nameOrId = List.copyOf(request.variables().values()).getFirst();
      return runAudited(
          swarm, request, kind, nameOrId, () -> mutation.run(swarm, request, nameOrId));
    };
  }

  /**
   * Runs a mutation. If it is refused, with an exception or a failed stage, records that (except
   * for a dry run) and passes the refusal on. {@code id} may be the name that the client used.
   */
  public static CompletionStage<ApiResponse> runAudited(
      ActiveSwarm swarm,
      ApiRequest request,
      EntityKind kind,
      String id,
      Supplier<CompletionStage<ApiResponse>> mutation) {
    return start(mutation)
        .whenComplete(
            (response, failure) -> {
              if (failure != null
                  && Failures.unwrap(failure) instanceof ApiException refusal
                  && !request.isDryRun()) {
                Meta meta = ErrorResponses.commandMeta(request);
                Meta withoutApproval = new Meta(meta.time(), meta.principal(), meta.cause());
                swarm.refusals().recordRefusal(withoutApproval, kind, id, refusal.message());
              }
            });
  }

  private static CompletionStage<ApiResponse> start(
      Supplier<CompletionStage<ApiResponse>> mutation) {
    try {
      return mutation.get();
    } catch (ApiException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }
}
