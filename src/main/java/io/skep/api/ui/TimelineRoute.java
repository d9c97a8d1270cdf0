package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.PastViews;
import io.skep.api.gate.QueryPools;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.BoundedNumber;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.audit.timeline.EventRole;
import io.skep.audit.timeline.TimelineReader;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/**
 * {@code GET /skep/v1/timeline}: a page of the swarm's events for the dashboard. "Actions" are
 * changes that users requested; "routine" counts the skipped events of normal operation. The
 * "horizon" is the oldest event from which the history is complete.
 */
public record TimelineRoute(ManagerGate gate) {
  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/timeline", gate.onThisNode(this::respond));
  }

  private CompletionStage<ApiResponse> respond(ApiRequest request) {
    String show = request.query().value("show").orElse("highlights");
    if (!show.matches("highlights|actions|all")) {
      throw new ApiException(400, "show: " + show + " (expected: highlights, actions or all)");
    }
    QueryPools.Kind kind = // selects the thread pool; PAST is the one for slow reads of the history
        show.equals("actions") ? QueryPools.Kind.PAST : QueryPools.Kind.OVERVIEWS;
    return gate.activeSwarm()
        .queryPools()
        .submit(kind, request, () -> ApiResponse.json(200, page(request, show)));
  }

  private ObjectNode page(ApiRequest request, String show) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    SwarmHistory history = swarm.history().cancellableBy(request);
    long until = BoundedNumber.of(request.query(), "until", 0, view.index()).orElse(view.index());
    long after = BoundedNumber.of(request.query(), "after", 0, until).orElse(0);
    TimelineReader timeline =
        new TimelineReader(
            history,
            // Restores the swarm's state at an index by replaying events onto an earlier state.
            (index, earlierView) ->
                swarm
                    .view()
                    .at(
                        index,
                        earlierView,
                        last ->
                            history.eventsAfter(
                                last, Math.clamp(index - last, 1, SwarmHistory.PAGE_SIZE))),
            ClientVisibility.of(request, swarm),
            Math.max(after, view.horizon().index()));
    TimelineReader.Page page =
        show.equals("actions")
            ? timeline.actions(until)
            : timeline.latest(until, show.equals("all"));
    ObjectNode json =
        Json.object()
            .put("after", page.after())
            .put("until", until)
            .put("more", page.after() > view.horizon().index())
            .put("routine", page.routine());
    long oldest = PastViews.oldestRestorableIndex(view);
    Instant oldestTime =
        oldest == view.horizon().index()
            ? view.horizon().time()
            : history.readAfter(oldest - 1, 1).getFirst().writtenAt();
    json.putObject("oldest").put("index", oldest).put("time", oldestTime.toEpochMilli());
    json.putArray("entries").addAll(page.entries().stream().map(TimelineRoute::json).toList());
    return json;
  }

  private static ObjectNode json(TimelineReader.Entry entry) {
    ObjectNode json =
        Json.object()
            .put("index", entry.index())
            .put("time", entry.time().toEpochMilli())
            .put("kind", entry.kind().toString())
            .put("role", entry.role().name().toLowerCase(Locale.ROOT))
            .put("by", entry.by())
            .put("subject", entry.subject())
            .put("what", entry.what())
            .put("routine", entry.routine());
    // "series" is a grouping key that is equal for repeats of the same failure.
    return entry.role() == EventRole.FAILURE ? json.put("series", entry.series()) : json;
  }
}
