package io.skep.api.undo;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.HistoryErrors;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Query;
import io.skep.api.http.Router;
import io.skep.audit.difference.Difference;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.undo.StackCommand;
import io.skep.audit.undo.StackRequest;
import io.skep.audit.undo.UndoPlan;
import io.skep.model.display.SecretMasking;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/**
 * {@code GET /skep/v1/undo?request=ID} or {@code ?stack=NAME}: returns the requests that would undo
 * earlier ones. The client sends them itself, so they are authorized and logged as usual.
 */
public record UndoRoutes(ManagerGate gate) {
  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/undo", gate.consistentRead(this::plan));
  }

  private CompletionStage<ApiResponse> plan(ApiRequest request) {
    Query query = request.query();
    Optional<Instant> since = query.value("since").map(UndoRoutes::parseSince);
    if (since.isEmpty() && query.all("request").isEmpty() && query.all("stack").isEmpty()) {
      throw new ApiException(
          400, "request: missing (expected: the id of a request, see the cause of its events)");
    }
    ActiveSwarm swarm = gate.activeSwarm();
    return swarm
        .queryPools()
        .submit(
            QueryPools.Kind.PLANS,
            request,
            () -> ApiResponse.json(200, plan(swarm, request, since)));
  }

  private static Instant parseSince(String seconds) {
    if (!seconds.matches("[0-9]{1,11}")) {
      throw new ApiException(400, "since: '" + seconds + "' (expected: seconds since 1970)");
    }
    return Instant.ofEpochSecond(Long.parseLong(seconds));
  }

  private static ObjectNode plan(ActiveSwarm swarm, ApiRequest request, Optional<Instant> since) {
    SwarmHistory history = swarm.history().cancellableBy(request);
    SwarmView view = swarm.view().current();
    EventVisibility visibility = ClientVisibility.of(request, swarm);
    StackHistory stackHistory = new StackHistory(history, visibility, view.index());
    Optional<ObjectNode> deploymentPlan =
        new DeploymentUndo(swarm, view, request, stackHistory).plan();
    if (deploymentPlan.isPresent()) { // the query is about a "skep deploy" run
      return deploymentPlan.get();
    }
    List<StackCommand> commands = findStackCommands(request.query(), stackHistory, view);
    NavigableSet<Long> indexes = new TreeSet<>();
    commands.forEach(command -> command.requests().forEach(each -> indexes.add(each.index())));
    for (String id : new TreeSet<>(request.query().all("request"))) {
      if (id.indexOf(StackCommand.ID_SEPARATOR) < 0) { // a single request, not a stack command
        List<Long> found =
            findEventIndexes(history, view.index(), id).stream()
                .filter(
                    index ->
                        visibility.canSeeBeforeAndAfter(
                            history.eventsAfter(index - 1, 1).getFirst()))
                .toList();
        if (found.isEmpty()) {
          throw HistoryErrors.notFound(
              view, "request " + id + " changed nothing, or does not exist");
        }
        indexes.addAll(found);
      }
    }
    if (!indexes.isEmpty()) {
      HistoryErrors.requireRetained(view, indexes.first() - 1); // the state before must be logged
    }
    SwarmView readable = visibility.readableView(view);
    UndoPlan uncheckedPlan =
        UndoPlan.of(
            indexes.reversed().stream().map(index -> history.eventsAfter(index - 1, 1).getFirst()),
            index ->
                swarm
                    .view()
                    .at(index - 1, after -> history.eventsAfter(after, SwarmHistory.PAGE_SIZE)),
            view,
            readable,
            SecretMasking.unlessRevealed(request.query().flag("reveal")));
    UndoPlan plan =
        // Conflicts: a secret the client may not change, or two services on the same storage.
        UndoSecretCheck.withConflicts(
            UndoWriterCheck.withSecondWriters(uncheckedPlan, readable), request.readRights());
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode steps = json.putArray("steps");
    plan.steps().forEach(step -> steps.add(json(step)));
    plan.conflicts().forEach(json.putArray("conflicts")::add);
    plan.notes().forEach(json.putArray("notes")::add);
    ArrayNode listed = json.putArray("stacks");
    since.map(stackHistory::since).orElse(commands).forEach(command -> listed.add(json(command)));
    return json;
  }

  /** Finds the {@code docker stack} commands that the query names by stack or STACK@REQUEST. */
  private static List<StackCommand> findStackCommands(
      Query query, StackHistory stackHistory, SwarmView view) {
    List<StackCommand> commands = new ArrayList<>();
    for (String stack : query.all("stack")) {
      commands.add(
          stackHistory
              .newest(stack, stackHistory::changesSomething)
              .orElseThrow(
                  () -> HistoryErrors.notFound(view, "stack " + stack + " was never deployed")));
    }
    for (String id : query.all("request")) {
      int separator = id.lastIndexOf(StackCommand.ID_SEPARATOR);
      if (separator >= 0) {
        String firstRequest = id.substring(separator + 1);
        commands.add(
            stackHistory
                .newest(
                    id.substring(0, separator),
                    command ->
                        command.requests().stream()
                            .anyMatch(each -> each.id().equals(firstRequest)))
                .orElseThrow(
                    () ->
                        HistoryErrors.notFound(
                            view, "request " + id + " changed nothing, or does not exist")));
      }
    }
    return commands;
  }

  private static ObjectNode json(StackCommand command) {
    StackRequest firstRequest = command.requests().getFirst();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("id", command.id())
        .put("stack", command.stack())
        .put("action", command.action())
        .put("principal", firstRequest.principal())
        .put("time", firstRequest.time().toString());
    command.requests().stream().map(StackRequest::id).forEach(json.putArray("requests")::add);
    return json;
  }

  /**
   * Returns the indexes of the events that a request caused directly. Searches from the end of the
   * log, because most undos concern recent changes. Stops at the first page without a match after
   * one with a match, because a request's events are close together.
   */
  private static List<Long> findEventIndexes(
      SwarmHistory history, long lastIndex, String requestId) {
    List<Long> found = new ArrayList<>();
    long until = lastIndex;
    long archived = history.lastArchivedIndex();
    while (until > archived) {
      long from = Math.max(archived, until - SwarmHistory.PAGE_SIZE);

      List<Long> inPage = eventIndexesBetween(history, from, until, requestId);
      if (inPage.isEmpty() && !found.isEmpty()) {
        return found;
      }
      found.addAll(0, inPage);
      until = from;
    }
    return found;
  }

  /** Returns the indexes of a request's events in (from, until], which may take several reads. */
  private static List<Long> eventIndexesBetween(
      SwarmHistory history, long from, long until, String requestId) {
    List<Long> found = new ArrayList<>();
    for (long cursor = from; cursor < until; ) {
      List<LoggedEvent> page = history.eventsAfter(cursor, (int) (until - cursor));
      page.stream()
          .filter(
              event ->
                  event.index() <= until
                      && event.recorded().meta().cause().isFromRequest(requestId))
          .forEach(event -> found.add(event.index()));
      cursor = page.isEmpty() ? until : page.getLast().index();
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
        .put("changed", step.describeChanges())
        .put("method", request.method())
        .put("path", request.path());
    json.set("differences", Difference.json(step.differences()));
    if (!request.body().isMissingNode()) {
      json.set("body", request.body());
    }
    return json;
  }
}
