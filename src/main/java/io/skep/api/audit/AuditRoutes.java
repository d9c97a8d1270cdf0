package io.skep.api.audit;

import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.HistoryErrors;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.NamedObject;
import io.skep.diagnosis.why.Diagnosis;
import io.skep.diagnosis.why.Diagnostician;
import io.skep.diagnosis.why.StackDiagnosis;
import io.skep.diagnosis.why.WhyContext;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * {@code GET /skep/v1/why/{kind}/{id}}: the chain of events that led to an object's state. With the
 * query flag {@code told}, the response is a readable explanation (a story) instead of raw events.
 * Also registers {@link EventRoutes}.
 */
public final class AuditRoutes {
  private static final List<String> KINDS =
      List.of(
          "any",
          "task",
          "service",
          "stack",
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

  private final ManagerGate gate;
  private final Supplier<Optional<AuditSource>> audit; // empty while there is no swarm
  private final Executor diskExecutor;

  public AuditRoutes(
      SwarmLifecycle lifecycle, Supplier<Optional<AuditSource>> audit, Executor diskExecutor) {
    this.gate = new ManagerGate(lifecycle);
    this.audit = audit;
    this.diskExecutor = diskExecutor;
  }

  public Router.Builder addTo(Router.Builder routes) {
    new EventRoutes(gate, this::requireAudit, diskExecutor).addTo(routes);
    return routes.get("/skep/v1/why/{kind}/{id}", gate.onThisNode(this::why));
  }

  private CompletionStage<ApiResponse> why(ApiRequest request) {
    AuditSource source = requireAudit().forRequest(request);
    String kind = request.variable("kind");
    String id = request.variable("id");
    if (!KINDS.contains(kind)) {
      throw new ApiException(400, "kind: " + kind + " (expected: one of " + KINDS + ")");
    }
    EventVisibility visibility = ClientVisibility.of(request, gate.activeSwarm());
    return CompletableFuture.supplyAsync(
        () -> why(request, source, visibility, kind, id), diskExecutor);
  }

  private ApiResponse why(
      ApiRequest request, AuditSource source, EventVisibility visibility, String kind, String id) {
    SwarmView view = source.view().current();
    HistoryLookup lookup = new HistoryLookup(source.history(), view, visibility::canSeeAnyEventOf);
    CauseChain causes = new CauseChain(source.history());
    // Treat a short number as an event index, not as an ID prefix.
    boolean isIndex = kind.equals("any") && id.matches("[0-9]{1,6}");
    Optional<NamedObject> object =
        isIndex ? findByNumericName(lookup, view, id) : lookup.find(CauseChain.kinds(kind), id);
    WhyContext query =
        new WhyContext(
            view,
            request.receivedAt(),
            source.history(),
            index -> source.history().viewBefore(source.view(), index),
            visibility,
            SecretMasking.unlessRevealed(request.query().flag("reveal")),
            gate.activeSwarm().limits());
    boolean asStory = request.query().flag("told");
    // A stack is not a logged object, so its name is looked up separately.
    Optional<Diagnosis> stack =
        kind.equals("stack") || (kind.equals("any") && !isIndex && (asStory || object.isEmpty()))
            ? StackDiagnosis.of(query, id, object)
            : Optional.empty();
    if (stack.isPresent()) {
      return asStory
          ? ApiResponse.json(200, DiagnosisJson.of(query, stack.get()))
          : events(stack.get().chain());
    }
    List<LoggedEvent> chain =
        query.visible(
            object
                .map(it -> causes.chain(view, it))
                .orElseGet(() -> causes.ofSwarmOrEvent(view, kind, id)));
    if (chain.isEmpty()) {
      throw HistoryErrors.notFound(view, kind + " " + id + " not found");
    }
    Diagnostician diagnostician = new Diagnostician(query);
    ApiResponse response =
        asStory
            ? ApiResponse.json(
                200,
                DiagnosisJson.of(
                    query,
                    object
                        .map(it -> diagnostician.of(it, chain))
                        .orElseGet(() -> diagnostician.ofEvent(chain))))
            : events(chain);
    return object
        // A header lists the earlier objects that had this name.
        .map(it -> lookup.withPreviousIds(response, it, id, earlier -> true))
        .orElse(response);
  }

  /** Returns the service or node whose name is this number, if there is one. */
  private static Optional<NamedObject> findByNumericName(
      HistoryLookup lookup, SwarmView view, String name) {
    return view.serviceNamed(name).isPresent() || new DisplayNames(view).nodeNamed(name).isPresent()
        ? lookup.find(List.of(EntityKind.SERVICE, EntityKind.NODE), name)
        : Optional.empty();
  }

  private ApiResponse events(List<LoggedEvent> chain) {
    return new HistoryLists(diskExecutor).array(chain.stream().map(EventJson::of).iterator());
  }

  private AuditSource requireAudit() {
    return audit.get().orElseThrow(gate::notManagerError);
  }
}
