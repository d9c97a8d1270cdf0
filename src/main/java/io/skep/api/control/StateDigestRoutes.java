package io.skep.api.control;

import io.skep.access.Access;
import io.skep.audit.history.EventHistory;
import io.skep.journal.EventLog;
import io.skep.state.LiveView;
import io.skep.state.checkpoint.ViewDigest;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlException;
import io.skep.transport.ControlJson;
import io.skep.transport.ControlRequest;
import io.skep.transport.ControlRoutes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a manager compare a hash of its swarm state ("view") at a log index with the leader's. */
public final class StateDigestRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(StateDigestRoutes.class);
  private static final String PATH = "/control/v1/view-digest/";

  /** Long enough for a leader that must rebuild the view from its log. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

  private final LiveView view;
  private final EventHistory history;
  private final ExecutorService diskExecutor;

  public StateDigestRoutes(LiveView view, EventLog log, ExecutorService diskExecutor) {
    this.view = view;
    this.history = new EventHistory(log);
    this.diskExecutor = diskExecutor;
  }

  public ControlRoutes routes() {
    return ControlRoutes.none().with("GET", PATH + "{index}", Access.MANAGER, this::respond);
  }

  private CompletionStage<HttpResponse> respond(ControlRequest request) {
    long index = Long.parseLong(request.pathParameter("index"));
    if (index > view.current().index()) {
      throw new ControlException(404, "event " + index + " is not known here");
    }
    return CompletableFuture.supplyAsync(
        () -> ControlJson.ok(ViewDigest.of(history.viewBefore(view, index + 1))), diskExecutor);
  }

  /** Fetches the leader's digest; blocks. Empty without a leader's address or a response. */
  public static Optional<ViewDigest> ofLeader(
      ControlClient client, Supplier<Optional<InetSocketAddress>> leaderAddress, long index) {
    return leaderAddress
        .get()
        .flatMap(
            address -> {
              try {
                return Optional.of(
                    client
                        .get(address, PATH + index, ViewDigest.class)
                        .toCompletableFuture()
                        .orTimeout(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .join());
              } catch (CompletionException e) {
                LOG.debug("the leader's view could not be compared", e);
                return Optional.empty();
              }
            });
  }
}
