package io.skep.api.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Filters;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.RequestTarget;
import io.skep.model.socket.LabelFilter;
import io.skep.model.spec.ComposeLabels;
import io.skep.orchestrator.ComposeEventTracker;
import io.skep.state.ComposeStacks;
import io.skep.state.LiveView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Synthesizes the container start and die events that {@code docker compose logs --follow} needs to
 * follow new containers of a stack. They are derived from the swarm's state, because the engine
 * knows only the containers of its own node.
 */
record ProjectEvents(LiveView liveView, Rights rights) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * Returns the event stream; empty unless the request filters for a stack's container events.
   * {@code docker compose events} does not filter by type, and so gets the engine's events.
   */
  Optional<ApiResponse> respond(RequestTarget target) {
    Map<String, List<String>> filters =
        Filters.parse(Query.parse(target.rawQuery()).text("filters"), 400);
    return LabelFilter.of(filters)
        .requiredValue(ComposeLabels.PROJECT)
        .filter(_ -> List.of("container").equals(filters.get("type")))
        .filter(new ComposeStacks(liveView.current())::hasStack)
        .map(stack -> ApiResponse.stream(200, Optional.of("application/json"), events(stack)));
  }

  private Source<ByteString, ?> events(String stack) {
    ComposeEventTracker tracker =
        new ComposeEventTracker(
            stack, it -> rights.allows(new Action(Verb.READ, Kind.SERVICE, it.spec().labels())));
    // Discard the initial changes, because Compose has already listed the existing containers.
    var _ = tracker.changes(liveView.current(), Instant.now());
    return Source.tick(POLL_INTERVAL, POLL_INTERVAL, liveView)
        .takeWhile(_ -> !liveView.isClosed())
        .mapConcat(_ -> tracker.changes(liveView.current(), Instant.now()))
        .map(ProjectEvents::line);
  }

  private static ByteString line(ComposeEventTracker.Change change) {
    Instant now = Instant.now();
    ObjectNode event =
        Json.object()
            .put("Type", "container")
            .put("Action", change.isStart() ? "start" : "die")
            .put("scope", "local")
            .put("time", now.getEpochSecond())
            .put("timeNano", ChronoUnit.NANOS.between(Instant.EPOCH, now));
    ObjectNode attributes =
        event.putObject("Actor").put("ID", change.container()).putObject("Attributes");
    change.attributes().forEach(attributes::put);
    return Json.line(event);
  }
}
