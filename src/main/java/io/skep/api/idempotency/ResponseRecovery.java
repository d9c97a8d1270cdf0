package io.skep.api.idempotency;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.service.ServiceChanges;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.EntityKind;
import io.skep.model.volume.VolumeSpec;
import io.skep.state.LoggedEvent;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Recovers the response to a request whose leader failed before it could respond. All events that
 * result from a request name it as their cause, so the log shows whether it was executed.
 *
 * <p>This is conclusive only after a later leader has written the first entry of its term: events
 * of the earlier term that are missing by then will never appear.
 */
public final class ResponseRecovery {
  private static final Executor DISK_EXECUTOR = Thread::startVirtualThread;
  private static final Set<EntityKind> DELETED_WITH_204 =
      Set.of(EntityKind.SECRET, EntityKind.CONFIG, EntityKind.NETWORK, EntityKind.VOLUME);

  private ResponseRecovery() {}

  /**
   * Handles a request that was already sent to a previous leader, under the same ID and after the
   * event with index {@code after}. If it took effect then, returns the matching response;
   * otherwise executes it now. Call only on a leader that has applied the whole log.
   */
  public static CompletionStage<ApiResponse> recoverOrExecute(
      SwarmHistory history, ApiRequest request, long after, Handler handler) {
    if (request.headers().value(Idempotency.KEY_HEADER).isPresent()) {
      return handler.handle(request); // the key prevents a second execution
    }
    return CompletableFuture.supplyAsync(() -> fromLog(history, request, after), DISK_EXECUTOR)
        .thenCompose(
            recovered ->
                recovered.isPresent()
                    ? CompletableFuture.completedFuture(recovered.get())
                    : handler.handle(request));
  }

  /** Rebuilds the response from the request's events after this index; empty if there are none. */
  static Optional<ApiResponse> fromLog(SwarmHistory history, ApiRequest request, long after) {
    String cause = "command:" + request.id() + " ";
    return history
        .streamAfter(after)
        .filter(event -> event.recorded().meta().cause().value().startsWith(cause))
        // Records of the request itself, and of refused commands, are not effects.
        .filter(event -> event.kind() != EntityKind.REQUEST && event.kind() != EntityKind.REFUSAL)
        .findFirst()
        .map(event -> responseFor(request, event));
  }

  private static ApiResponse responseFor(ApiRequest request, LoggedEvent effect) {
    if (effect.kind() == EntityKind.DEPLOYMENT) {
      return ApiResponse.json(202, Map.of("id", effect.id()));
    }
    if (request.path().startsWith("/skep/")) {
      throw new ApiException(
          503, "the request was carried out, but its response was lost when the leader failed");
    }
    if (effect.recorded().event() instanceof VolumeEvent.VolumeCreated(VolumeSpec spec)) {
      return ApiResponse.json(
          201, new MadeVolume(new Made(effect.id()), spec.driver(), spec.name(), "global"));
    }
    if (request.path().endsWith("/create")) {
      return effect.kind() == EntityKind.NETWORK
          ? ApiResponse.json(201, new MadeNetwork(effect.id(), ""))
          : ApiResponse.json(201, new Made(effect.id()));
    }
    if (request.method().equals("DELETE")) {
      return ApiResponse.empty(DELETED_WITH_204.contains(effect.kind()) ? 204 : 200);
    }
    return effect.kind() == EntityKind.SERVICE
        ? ServiceChanges.updateResponse()
        : ApiResponse.empty(200);
  }

  /** The body of Docker's response to a create request; volumes and networks have their own. */
  private record Made(@JsonProperty("ID") String id) {}

  private record MadeVolume(
      @JsonProperty("ClusterVolume") Made cluster,
      @JsonProperty("Driver") String driver,
      @JsonProperty("Name") String name,
      @JsonProperty("Scope") String scope) {}

  private record MadeNetwork(
      @JsonProperty("Id") String id, @JsonProperty("Warning") String warning) {}
}
