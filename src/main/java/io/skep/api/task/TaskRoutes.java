package io.skep.api.task;

import io.skep.access.Kind;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Router;
import io.skep.api.json.JsonResponses;
import io.skep.api.json.RenderCache;
import io.skep.api.resource.FilterSet;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.service.NewerApiFields;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.JobRuns;
import io.skep.orchestrator.SpecDrift;
import io.skep.state.ReadableViews;
import io.skep.state.SwarmView;
import io.skep.state.TaskWaits;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and shows tasks. */
public final class TaskRoutes {
  private static final String UP_TO_DATE = "_up-to-date";
  private static final Set<String> FILTERS =
      Set.of("id", "name", "label", "service", "node", "desired-state", "runtime", UP_TO_DATE);

  private final ManagerGate gate; // gives the swarm's state (view), on managers only
  private final RenderCache<TaskId, Task> cache = new RenderCache<>(TaskJson::render);

  public TaskRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/tasks", gate.withView(this::list))
        .get("/tasks/{id}", gate.withView(this::inspect));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    FilterSet filters = new FilterSet(request.filters(500)); // Docker's status if malformed
    SwarmView view = source.get();
    filters.requireKnown(FILTERS);
    Set<ServiceId> services =
        filters.of("service").stream()
            .map(s -> ObjectLookup.service(view, s).id())
            .collect(Collectors.toSet());
    Set<NodeId> nodes =
        filters.of("node").stream()
            .map(n -> ObjectLookup.node(view, n).id())
            .collect(Collectors.toSet());
    Set<TaskState> desired = desiredStates(filters);
    List<Map.Entry<TaskId, Versioned<Task>>> tasks = new ArrayList<>();
    for (Map.Entry<TaskId, Versioned<Task>> each : candidates(view, services, nodes)) {
      Task task = each.getValue().value();
      if ((services.isEmpty() || services.contains(task.serviceId()))
          && (desired.isEmpty() || desired.contains(task.desired()))
          && matchesFilters(filters, each.getKey(), task)
          && (!request.isRestricted()
              || request.canRead(Kind.SERVICE, ReadableViews.serviceLabels(view, task)))
          && (!filters.has(UP_TO_DATE) || isUpToDate(view, task))) {
        tasks.add(each);
      }
    }
    Instant now = overdueCheckTime(request);
    RenderCache.Renderer<TaskId, Task> json =
        JsonResponses.isStreamed(tasks) ? TaskJson::render : cache::bytes;
    return CompletableFuture.completedFuture(
        JsonResponses.array(
            tasks,
            each ->
                NewerApiFields.strip(
                    render(json, view, each.getKey(), each.getValue(), now),
                    each.getValue().value(),
                    request.version())));
  }

  /**
   * Encodes a task. If the task has waited too long, shows the reason as its error, bypassing the
   * cache, because that reason changes with time and not only with events.
   */
  private static byte[] render(
      RenderCache.Renderer<TaskId, Task> renderer,
      SwarmView view,
      TaskId id,
      Versioned<Task> entry,
      @Nullable Instant now) {
    return Optional.ofNullable(now)
        .flatMap(time -> TaskWaits.overdueReason(view, entry.value(), time))
        .filter(reason -> !reason.equals(entry.value().status().err()))
        .map(reason -> TaskJson.render(view, id, entry, reason))
        .orElseGet(() -> renderer.render(view, id, entry));
  }

  /** The time for finding overdue tasks; null for a query of the past, which shows none. */
  private static @Nullable Instant overdueCheckTime(ApiRequest request) {
    return AsOf.of(request.query(), request.headers()).isPresent() ? null : request.receivedAt();
  }

  /** Returns the tasks of the nodes, else of the services, else all tasks, sorted by ID. */
  private List<Map.Entry<TaskId, Versioned<Task>>> candidates(
      SwarmView view, Set<ServiceId> services, Set<NodeId> nodes) {
    if (services.isEmpty() && nodes.isEmpty()) {
      return cache.sortedById(view.tasks());
    }
    Stream<Set<TaskId>> ids =
        nodes.isEmpty() ? services.stream().map(view::tasksOf) : nodes.stream().map(view::tasksOn);
    return ids.flatMap(Set::stream)
        .sorted()
        .map(id -> Map.entry(id, view.task(id).orElseThrow()))
        .toList();
  }

  /**
   * Whether the task matches the filters. One-off tasks ({@code skep run}) are listed only if
   * requested by ID or label, because proxies and monitors treat every listed task as a replica.
   */
  private static boolean matchesFilters(FilterSet filters, TaskId id, Task task) {
    return (!OneOffNames.isOneOff(task.serviceId())
            || filters.has("id")
            || filters.of("label").stream().anyMatch(label -> label.startsWith(OneOffNames.LABEL)))
        && filters.matchesPrefix("id", id::value)
        && filters.matchesPrefix("name", () -> task.name(id))
        && filters.matchesLabels("label", task.serviceLabels())
        && filters.matchesExactly("runtime", () -> "container");
  }

  /** Whether the task matches its service's current spec; clients use this to await an update. */
  private static boolean isUpToDate(SwarmView view, Task task) {
    return view.service(task.serviceId())
        .map(Versioned::value)
        .filter(service -> !JobRuns.isSuperseded(service, task))
        .filter(service -> !SpecDrift.isOutdated(view, service, task))
        .filter(service -> !SpecDrift.isHiddenCanary(service, task))
        .isPresent();
  }

  private static Set<TaskState> desiredStates(FilterSet filters) {
    Set<TaskState> states = EnumSet.noneOf(TaskState.class);
    for (String text : filters.of("desired-state")) {
      if (!text.isEmpty()) {
        states.add(parseState(text));
      }
    }
    return states;
  }

  private static TaskState parseState(String text) {
    for (TaskState state : TaskState.values()) {
      if (state.toString().equals(text.toLowerCase(Locale.ROOT))) {
        return state;
      }
    }
    throw new ApiException(500, "Invalid desired-state filter: '" + text + "'");
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    SwarmView view = source.get();
    Found<TaskId, Task> found = ObjectLookup.task(view, request.variable("id"));
    byte[] json = render(cache::bytes, view, found.id(), found.entry(), overdueCheckTime(request));
    return CompletableFuture.completedFuture(
        JsonResponses.one(NewerApiFields.strip(json, found.value(), request.version())));
  }
}
