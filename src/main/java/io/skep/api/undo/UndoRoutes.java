package io.skep.api.undo;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.Questions;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.audit.undo.UndoPlan;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * {@code GET /skep/v1/undo?request=ID}: the requests that take back what earlier ones changed. The
 * client sends them, so they are checked and logged like all others.
 */
public final class UndoRoutes {
  private final Gate gate;

  /** Creates the routes. */
  public UndoRoutes(Gate gate) {
    this.gate = gate;
  }

  /** Adds the routes to the table. */
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/undo", gate.reading(this::plan));
  }

  private CompletionStage<ApiResponse> plan(ApiRequest request) {
    Set<String> ids = new TreeSet<>(request.query().all("request"));
    if (ids.isEmpty()) {
      throw new ApiException(
          400, "request: missing (expected: the id of a request, see the cause of its events)");
    }
    ActiveSwarm swarm = gate.manager();
    return swarm
        .questions()
        .answer(
            Questions.Kind.PLANS, request, () -> ApiResponse.json(200, plan(swarm, ids, request)));
  }

  private static ObjectNode plan(ActiveSwarm swarm, Set<String> ids, ApiRequest request) {
    SwarmHistory history = swarm.history().readFor(request);
    List<Long> indexes = new ArrayList<>();
    for (String id : ids) {
      List<Long> found = eventsOf(history, swarm.view().current().index(), id);
      if (found.isEmpty()) {
        throw LostHistory.notFound(
            swarm.view().current(), "request " + id + " changed nothing, or does not exist");
      }
      LostHistory.requireKept(swarm.view().current(), found.getFirst() - 1);
      indexes.addAll(found);
    }
    indexes.sort(Comparator.reverseOrder());
    UndoPlan plan =
        UndoPlan.of(
            indexes.stream().map(index -> history.after(index - 1, 1).getFirst()),
            index -> swarm.view().at(index - 1, after -> history.after(after, SwarmHistory.PAGE)),
            swarm.view().current());
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode steps = json.putArray("steps");
    plan.steps().forEach(step -> steps.add(json(step)));
    ArrayNode conflicts = json.putArray("conflicts");
    plan.conflicts().forEach(conflicts::add);
    return json;
  }

  /**
   * Finds the indexes of what a request did itself, from the end of the log on, as changes are
   * mostly taken back soon. The events of a request are close to each other.
   */
  private static List<Long> eventsOf(SwarmHistory history, long last, String id) {
    List<Long> found = new ArrayList<>();
    long until = last;
    while (until > 0) {
      long from = Math.max(0, until - SwarmHistory.PAGE);

      List<Long> here = between(history, from, until, id);
      if (here.isEmpty() && !found.isEmpty()) {
        return found;
      }
      found.addAll(0, here);
      until = from;
    }
    return found;
  }

  /** Those of a request after one index and up to another. Pages of large events are short. */
  private static List<Long> between(SwarmHistory history, long from, long until, String id) {
    List<Long> found = new ArrayList<>();
    for (long read = from; read < until; ) {
      List<LoggedEvent> page = history.after(read, (int) (until - read));
      page.stream()
          .filter(event -> event.index() <= until && event.recorded().meta().cause().isOf(id))
          .forEach(event -> found.add(event.index()));
      read = page.isEmpty() ? until : page.getLast().index();
    }
    return found;
  }

  private static ObjectNode json(UndoPlan.Step step) {
    StepRequest request = StepRequest.of(step);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("action", step.action().name().toLowerCase(Locale.ROOT))
        .put("kind", step.kind().toString())
        .put("id", step.id())
        .put("name", step.name())
        .put("changed", step.changed())
        .put("method", request.method())
        .put("path", request.path());
    if (!request.body().isMissingNode()) {
      json.set("body", request.body());
    }
    return json;
  }
}
