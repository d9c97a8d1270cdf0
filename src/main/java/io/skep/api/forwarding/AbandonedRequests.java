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
 * Tracks forwarded requests whose clients have disconnected. Only the manager that a client is
 * connected to can detect the disconnect, so that manager sends the leader a notice. The leader
 * then cancels the work as it would for a client of its own.
 */
public final class AbandonedRequests {
  /** The header that gives a forwarded request the id to which a later notice refers. */
  static final String HEADER = "X-Skep-Call";

  private static final String PATH = "/control/v1/abandoned/";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** A notice may arrive before its request, so notices for unknown requests are stored too. */
  private static final int MAX_NOTICES = 4_096;

  private record Call(NodeId manager, String id) {}

  private final SequencedSet<Call> abandoned = new LinkedHashSet<>();

  /** Builds the notice that the client of the request with this {@link #HEADER} value is gone. */
  static HttpRequest notice(String id) {
    return HttpRequest.POST(PATH + id);
  }

  /** Runs {@code notify} once if the client disconnects before the response arrives. */
  static void watch(Future<?> response, BooleanSupplier clientLeft, Runnable notify) {
    CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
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
              request.discardBody();
              add(request.identity().node(), request.pathParameter("id"));
              return CompletableFuture.completedFuture(ControlJson.ok(true));
            });
  }

  /** Returns a check for whether the client disconnected. Older managers never report that. */
  BooleanSupplier clientLeft(ControlRequest request) {
    NodeId manager = request.identity().node();
    String id = request.header(HEADER).orElse("");
    return () -> has(manager, id);
  }

  synchronized void add(NodeId manager, String id) {
    abandoned.add(new Call(manager, id));
    if (abandoned.size() > MAX_NOTICES) {
      abandoned.removeFirst();
    }
  }

  synchronized boolean has(NodeId manager, String id) {
    return abandoned.contains(new Call(manager, id));
  }
}
