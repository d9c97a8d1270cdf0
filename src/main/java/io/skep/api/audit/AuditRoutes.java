package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.Gate;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.Sights;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.health.Verdicts;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.output.TasksConcerned;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.CauseReport;
import io.skep.audit.history.ContainerEnd;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.WaitReport;
import io.skep.diagnosis.verdict.ConstraintMatches;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.diagnosis.verdict.VolumeState;
import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.display.Masking;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.orchestrator.ImageWait;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** {@code GET /skep/v1/why/{kind}/{id}}, and {@link EventRoutes}. */
public final class AuditRoutes {
  private static final List<String> KINDS =
      List.of(
          "any",
          "task",
          "service",
          "node",
          "container",
          "swarm",
          "refusal",
          "network",
          "secret",
          "config",
          "volume",
          "subscription",
          "event");

  private final Gate gate;
  private final Supplier<Optional<Audit>> audit;
  private final Executor reader;

  /**
   * Creates the routes.
   *
   * @param audit empty while there is no swarm
   * @param reader runs tasks that read from disk
   */
  public AuditRoutes(SwarmLifecycle lifecycle, Supplier<Optional<Audit>> audit, Executor reader) {
    this.gate = new Gate(lifecycle);
    this.audit = audit;
    this.reader = reader;
  }

  /** Adds the routes to the table. */
  public Router.Builder addTo(Router.Builder routes) {
    new EventRoutes(gate, this::swarm, reader).addTo(routes);
    return routes.get("/skep/v1/why/{kind}/{id}", gate.viewing(this::why));
  }

  private CompletionStage<ApiResponse> why(ApiRequest request) {
    Audit source = swarm().readFor(request);
    String kind = request.variable("kind");
    String id = request.variable("id");
    if (!KINDS.contains(kind)) {
      throw new ApiException(400, "kind: " + kind + " (expected: one of " + KINDS + ")");
    }
    EventSight sight = Sights.of(request, gate.manager());
    return CompletableFuture.supplyAsync(() -> why(request, source, sight, kind, id), reader);
  }

  private ApiResponse why(
      ApiRequest request, Audit source, EventSight sight, String kind, String id) {
    SwarmView now = source.view().current();
    HistoryLookup lookup = new HistoryLookup(source.history(), now, sight::hasSeen);
    CauseChain causes = new CauseChain(source.history());
    // The index of an event is not meant as the start of an id.
    boolean isIndex = kind.equals("any") && id.matches("[0-9]{1,6}");
    Optional<NamedObject> object =
        isIndex ? numbered(lookup, now, id) : lookup.find(CauseChain.kinds(kind), id);
    List<LoggedEvent> whole =
        object.map(it -> causes.chain(now, it)).orElseGet(() -> causes.ofUnnamed(now, kind, id));
    if (whole.isEmpty() || !sight.sees(whole.getFirst())) {
      throw LostHistory.notFound(now, kind + " " + id + " not found");
    }
    List<LoggedEvent> chain = sight.only(whole);
    ApiResponse answer =
        request.query().flag("told")
            ? ApiResponse.json(
                200,
                story(
                    source,
                    now,
                    sight,
                    object,
                    chain,
                    request.receivedAt(),
                    Masking.unless(request.query().flag("reveal"))))
            : new HistoryLists(reader).array(chain.stream().map(EventJson::of).iterator());
    return object.map(it -> lookup.noting(answer, it, id, earlier -> true)).orElse(answer);
  }

  /** Returns the service or node that has a number as its name. */
  private static Optional<NamedObject> numbered(HistoryLookup lookup, SwarmView now, String name) {
    return now.serviceNamed(name).isPresent() || new DisplayNames(now).nodeNamed(name).isPresent()
        ? lookup.find(List.of(EntityKind.SERVICE, EntityKind.NODE), name)
        : Optional.empty();
  }

  private ObjectNode story(
      Audit source,
      SwarmView now,
      EventSight sight,
      Optional<NamedObject> object,
      List<LoggedEvent> chain,
      Instant time,
      Masking masking) {
    LongFunction<SwarmView> before =
        index -> {
          SwarmView view = source.history().before(source.view(), index);
          return chain.stream()
              .filter(event -> event.index() == index)
              .findFirst()
              .map(event -> sight.before(view, event))
              .orElse(view);
        };
    Optional<ServiceId> service =
        object.filter(it -> it.kind() == EntityKind.SERVICE).map(it -> new ServiceId(it.id()));
    CauseReport causes =
        ContainerEnd.addTo(
            service.isPresent()
                ? CauseReport.ofService(now, chain, before, masking)
                : CauseReport.of(now, chain, before, masking),
            now,
            chain,
            before,
            source.history()::eventsOf);
    CauseReport causeReport = WaitReport.addTo(causes, now, chain.getFirst(), service, time);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("subject", causeReport.subject())
        .put("state", causeReport.state())
        .put(
            "reason",
            causeReport.reason()
                + unmet(now, chain.getFirst())
                + service
                    .flatMap(id -> ImageWait.of(now, id))
                    .map(wait -> "; waiting for its nodes to get the image " + wait.image().tag())
                    .orElse(""));
    service
        .filter(id -> now.service(id).isPresent())
        .map(id -> ServiceHealth.of(now, id, time).verdict())
        .ifPresent(verdict -> json.set("health", Verdicts.json(verdict)));
    ArrayNode because = json.putArray("because");
    causeReport
        .because()
        .forEach(
            line ->
                because.addObject().put("time", line.time().toString()).put("text", line.text()));
    causeReport.next().forEach(json.putArray("next")::add);
    object
        .filter(it -> it.kind() == EntityKind.DEPLOYMENT)
        .ifPresent(
            it ->
                DeploymentStory.addTo(
                    json, now, new DeploymentId(it.id()), time, gate.manager().limits()));
    object
        .filter(it -> it.kind() == EntityKind.VOLUME)
        .ifPresent(it -> addVolume(json, now, new VolumeId(it.id())));
    TasksConcerned.addTo(json, now, chain, before, sight.sight().rights());
    return json;
  }

  private static void addVolume(ObjectNode story, SwarmView now, VolumeId id) {
    VolumeState state =
        now.shared().volumes().get(id).map(VolumeState::of).orElse(VolumeState.REMOVED);
    story
        .put("state", state.toString())
        .put("reason", String.join("; ", VolumeWaits.problems(now, id)));
  }

  /** Names the constraints that keep a task, or a global service, from all nodes. */
  private static String unmet(SwarmView now, LoggedEvent last) {
    Optional<TaskSpec> spec =
        switch (last.kind()) {
          case TASK ->
              now.task(new TaskId(last.id()))
                  .map(Versioned::value)
                  .filter(task -> task.nodeId() == null && task.isRunnable())
                  .map(Task::spec);
          case SERVICE ->
              now.service(new ServiceId(last.id()))
                  .map(service -> service.value().spec())
                  .filter(each -> each.mode() != null && each.mode().global() != null)
                  .map(ServiceSpec::taskTemplate);
          default -> Optional.empty();
        };
    return spec.flatMap(each -> ConstraintMatches.of(now, each).unmet())
        .map(words -> "; " + words)
        .orElse("");
  }

  private Audit swarm() {
    return audit.get().orElseThrow(gate::noManager);
  }
}
