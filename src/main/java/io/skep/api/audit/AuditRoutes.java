package io.skep.api.audit;

import io.skep.api.gate.Gate;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.Sights;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.NamedObject;
import io.skep.diagnosis.why.Inquiry;
import io.skep.diagnosis.why.StackStory;
import io.skep.diagnosis.why.Stories;
import io.skep.diagnosis.why.Story;
import io.skep.model.EntityKind;
import io.skep.model.display.Masking;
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

  private final Gate gate;
  private final Supplier<Optional<Audit>> audit;
  private final Executor reader;

  /** Creates the routes; {@code audit} supplies empty while there is no swarm. */
  public AuditRoutes(SwarmLifecycle lifecycle, Supplier<Optional<Audit>> audit, Executor reader) {
    this.gate = new Gate(lifecycle);
    this.audit = audit;
    this.reader = reader;
  }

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
    // Treat a short number as an event index, not as an ID prefix.
    boolean isIndex = kind.equals("any") && id.matches("[0-9]{1,6}");
    Optional<NamedObject> object =
        isIndex ? numbered(lookup, now, id) : lookup.find(CauseChain.kinds(kind), id);
    Inquiry inquiry =
        new Inquiry(
            now,
            request.receivedAt(),
            source.history(),
            index -> source.history().before(source.view(), index),
            sight,
            Masking.unless(request.query().flag("reveal")),
            gate.manager().limits());
    boolean told = request.query().flag("told");
    Optional<Story> stack =
        kind.equals("stack") || (kind.equals("any") && !isIndex && (told || object.isEmpty()))
            ? StackStory.of(inquiry, id, object)
            : Optional.empty();
    if (stack.isPresent()) {
      return told
          ? ApiResponse.json(200, StoryJson.of(inquiry, stack.get()))
          : events(stack.get().chain());
    }
    List<LoggedEvent> chain =
        inquiry.visible(
            object
                .map(it -> causes.chain(now, it))
                .orElseGet(() -> causes.ofUnnamed(now, kind, id)));
    if (chain.isEmpty()) {
      throw LostHistory.notFound(now, kind + " " + id + " not found");
    }
    Stories stories = new Stories(inquiry);
    ApiResponse answer =
        told
            ? ApiResponse.json(
                200,
                StoryJson.of(
                    inquiry,
                    object
                        .map(it -> stories.of(it, chain))
                        .orElseGet(() -> stories.ofEvent(chain))))
            : events(chain);
    return object.map(it -> lookup.noting(answer, it, id, earlier -> true)).orElse(answer);
  }

  /** Returns the service or node whose name is this number, if there is one. */
  private static Optional<NamedObject> numbered(HistoryLookup lookup, SwarmView now, String name) {
    return now.serviceNamed(name).isPresent() || new DisplayNames(now).nodeNamed(name).isPresent()
        ? lookup.find(List.of(EntityKind.SERVICE, EntityKind.NODE), name)
        : Optional.empty();
  }

  private ApiResponse events(List<LoggedEvent> chain) {
    return new HistoryLists(reader).array(chain.stream().map(EventJson::of).iterator());
  }

  private Audit swarm() {
    return audit.get().orElseThrow(gate::noManager);
  }
}
