package io.skep.api.forwarding;

import io.skep.access.Access;
import io.skep.model.NodeId;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The forwarded requests whose clients have left. Only the manager that a client talks to notices
 * that, so it sends the leader a notice. The leader's work then ends as if the client were its own.
 */
public final class AbandonedRequests {
  /** The header that names a forwarded request for a later notice. */
  static final String HEADER = "X-Skep-Call";

  private static final String PATH = "/control/v1/abandoned/";
  private static final Duration LOOK_AFTER = Duration.ofMillis(500);

  /** A notice may overtake its request, so the newest ones are kept, whatever they are about. */
  private static final int KEPT = 4_096;

  private record Call(NodeId manager, String id) {}

  private final SequencedSet<Call> abandoned = new LinkedHashSet<>();

  /** The notice for the request with this value of {@link #HEADER}. */
  static HttpRequest notice(String id) {
    return HttpRequest.POST(PATH + id);
  }

  /** Runs {@code notify} once if the client leaves before the response is there. */
  static void watch(Future<?> response, BooleanSupplier clientLeft, Runnable notify) {
    CompletableFuture.delayedExecutor(LOOK_AFTER.toMillis(), TimeUnit.MILLISECONDS)
        .execute(
            () -> {
              if (response.isDone()) {
                return;
              }
              if (clientLeft.getAsBoolean()) {
                notify.run();
              } else {
                watch(response, clientLeft, notify);
              }
            });
  }

  public ControlRoutes routes() {
    return ControlRoutes.none()
        .with(
            "POST",
            PATH + "{id}",
            Access.MANAGER,
            request -> {
              request.discard();
              add(request.identity().node(), request.parameter("id"));
              return CompletableFuture.completedFuture(ControlJson.ok(true));
            });
  }

  /**
   * Tells whether the client of a forwarded request has left; managers of older releases never say
   * so.
   */
  BooleanSupplier clientLeft(ControlRequest request) {
    NodeId manager = request.identity().node();
    String id = request.header(HEADER).orElse("");
    return () -> has(manager, id);
  }

  synchronized void add(NodeId manager, String id) {
    abandoned.add(new Call(manager, id));
    if (abandoned.size() > KEPT) {
      abandoned.removeFirst();
    }
  }

  synchronized boolean has(NodeId manager, String id) {
    return abandoned.contains(new Call(manager, id));
  }
}
