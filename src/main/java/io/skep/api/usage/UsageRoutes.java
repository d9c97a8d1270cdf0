package io.skep.api.usage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.BoundedNumber;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EntityEvents;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.UsageReport;
import io.skep.scheduler.NodeReservations;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /skep/v1/services/{id}/usage} and {@code GET /skep/v1/nodes/{id}/usage}: CPU and
 * memory charts, with "marks" for deployments and task failures. Managers store no samples, but
 * query the nodes for each request. A slot is a replica of a service. {@code interval} is this
 * manager's sampling interval, which is a chart's shortest step.
 */
public record UsageRoutes(
    ManagerGate gate,
    UsageQueries queries,
    Function<Principal, Rights> rights,
    Duration interval,
    Executor blockingExecutor) {
  private static final int MAX_SERIES = 40;

  /** Up to this swarm size, all nodes are queried; above it, only those with relevant tasks. */
  private static final int SMALL_SWARM_NODES = 20;

  public void addTo(Router.Builder routes) {
    routes
        .get("/skep/v1/services/{id}/usage", gate.onThisNode(this::serviceUsage))
        .get("/skep/v1/nodes/{id}/usage", gate.onThisNode(this::nodeUsage));
  }

  private UsageChart chart(ApiRequest request) {
    long seconds = BoundedNumber.of(request.query(), "seconds", 60, 7200).orElse(3600);
    return UsageChart.of(request.receivedAt(), Duration.ofSeconds(seconds), interval);
  }

  private CompletionStage<ApiResponse> serviceUsage(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    ObjectLookup.Found<ServiceId, Service> found =
        ObjectLookup.service(view, request.variable("id"));
    UsageChart chart = chart(request);
    List<NodeId> nodes = nodesToQuery(view, found.id(), chart.from());
    int maxSlotsPerNode =
        Math.clamp(SMALL_SWARM_NODES * MAX_SERIES / Math.max(1, nodes.size()), 1, MAX_SERIES);
    return queries
        .query(nodes, chart.usageQuery(List.of(found.id().value()), maxSlotsPerNode))
        .thenApplyAsync(
            answers -> {
              Set<NodeId> nodesWithTasks = nodesOfTasks(view, found.id(), chart.from());
              Map<String, AgentAnswer> reports = new TreeMap<>(answers.nodes());
              reports
                  .entrySet()
                  .removeIf( // A missing report matters only if the node had tasks.
                      each ->
                          !(each.getValue() instanceof UsageReport)
                              && !nodesWithTasks.contains(new NodeId(each.getKey())));
              ObjectNode json = chart.json(view, reports);
              addSlotSeries(json.putArray("series"), view, found.value(), chart, reports);
              putLimitAndReservation(json, found.value().spec().taskTemplate());
              EntityEvents events =
                  swarm.history().eventsOf(EntityKind.SERVICE.persistenceId(found.id().value()));
              json.set(
                  "marks",
                  new ChartMarks(view, chart.from()).markService(found.id(), events).json());
              return ApiResponse.json(200, json);
            },
            blockingExecutor);
  }

  private static List<NodeId> nodesToQuery(SwarmView view, ServiceId id, Instant from) {
    Set<NodeId> nodes = nodesOfTasks(view, id, from);
    if (view.nodes().size() <= SMALL_SWARM_NODES) {
      view.nodes().keySet().stream()
          .filter(node -> view.node(node).orElseThrow().value().isReady())
          .forEach(nodes::add);
    }
    return List.copyOf(nodes);
  }

  private static Set<NodeId> nodesOfTasks(SwarmView view, ServiceId id, Instant from) {
    return view.tasksOf(id).stream()
        .flatMap(task -> view.task(task).stream())
        .map(Versioned::value)
        .filter(task -> task.isRunnable() || task.updatedAt().isAfter(from))
        .flatMap(task -> Stream.ofNullable(task.nodeId()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void addSlotSeries(
      ArrayNode json,
      SwarmView view,
      Service service,
      UsageChart chart,
      Map<String, AgentAnswer> answers) {
    List<Map.Entry<String, UsageReport.Series>> all = new ArrayList<>();
    answers.forEach(
        (node, answer) -> {
          if (answer instanceof UsageReport report) {
            String host = new DisplayNames(view).node(new NodeId(node));
            report.series().forEach(series -> all.add(Map.entry(host, series)));
          }
        });
    all.sort(
        Comparator.comparingLong(
                (Map.Entry<String, UsageReport.Series> each) -> each.getValue().slot())
            .thenComparing(Map.Entry::getKey));
    for (var each : all.subList(0, Math.min(all.size(), MAX_SERIES))) {
      UsageReport.Series series = each.getValue();
      ServiceMode mode = service.spec().mode();
      boolean numbered = series.slot() > 0 || (mode != null && mode.replicatedJob() != null);
      chart.putSum(
          json.addObject()
              .put("id", series.task())
              .put("name", service.name() + "." + (numbered ? series.slot() : each.getKey()))
              .put("node", each.getKey()),
          List.of(series.points()));
    }
  }

  private static void putLimitAndReservation(ObjectNode json, @Nullable TaskSpec template) {
    Optional<ResourceRequirements> resources =
        Optional.ofNullable(template).map(TaskSpec::resources);
    ObjectNode limit = json.putObject("limit");
    ObjectNode reservation = json.putObject("reservation");
    resources
        .map(ResourceRequirements::limits)
        .ifPresent(it -> putResources(limit, it.nanoCpus(), it.memoryBytes()));
    resources
        .map(ResourceRequirements::reservations)
        .ifPresent(it -> putResources(reservation, it.nanoCpus(), it.memoryBytes()));
  }

  private static void putResources(ObjectNode json, long nanoCpus, long memory) {
    if (nanoCpus > 0) {
      json.put("cpu", nanoCpus / 1e9);
    }
    if (memory > 0) {
      json.put("memory", memory);
    }
  }

  private CompletionStage<ApiResponse> nodeUsage(ApiRequest request) {
    SwarmView view = gate.activeSwarm().view().current();
    ObjectLookup.Found<NodeId, Node> found = ObjectLookup.node(view, request.variable("id"));
    UsageChart chart = chart(request);
    Map<String, String> names = readableServiceNames(view, rights.apply(request.principal()));
    return queries
        .query(List.of(found.id()), chart.usageQuery(List.copyOf(names.keySet()), 0))
        .thenApplyAsync(
            answers -> {
              ObjectNode json = chart.json(view, answers.nodes());
              ArrayNode series = json.putArray("series");
              if (answers.nodes().get(found.id().value()) instanceof UsageReport report) {
                for (UsageReport.Series each : report.series()) {
                  chart.putSum(
                      series
                          .addObject()
                          .put("id", each.service())
                          .put("name", names.getOrDefault(each.service(), "others"))
                          .put("node", ObjectLookup.hostname(found.value())),
                      List.of(each.points()));
                }
              }
              ObjectNode limit = json.putObject("limit");
              Optional.ofNullable(found.value().description())
                  .map(NodeDescription::resources)
                  .ifPresent(
                      capacity -> putResources(limit, capacity.nanoCpus(), capacity.memoryBytes()));
              NodeReservations reserved = NodeReservations.of(view, found.id());
              putResources(
                  json.putObject("reservation"), reserved.nanoCpus(), reserved.memoryBytes());
              json.set(
                  "marks",
                  new ChartMarks(view, chart.from()).markNode(found.id(), names.keySet()).json());
              return ApiResponse.json(200, json);
            },
            blockingExecutor);
  }

  private static Map<String, String> readableServiceNames(SwarmView view, Rights rights) {
    Map<String, String> names = new TreeMap<>();
    view.services()
        .forEach(
            (id, entry) -> {
              Map<String, String> labels = Immutable.sortedOrEmpty(entry.value().spec().labels());
              if (rights.allows(new Action(Verb.READ, Kind.SERVICE, labels))) {
                names.put(id.value(), entry.value().name());
              }
            });
    return names;
  }
}
