package io.skep.api.revision;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.api.audit.HistoryLists;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.Sights;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.service.ServiceChanges;
import io.skep.audit.difference.Differences;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.Revision;
import io.skep.audit.history.RevisionPage;
import io.skep.audit.history.ServiceRevisions;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.service.ServiceRejection.NoSuchRevision;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.display.Masking;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * {@code GET /skep/v1/services/{id}/revisions} and {@code POST /skep/v1/services/{id}/rollback}:
 * lists the specs that a service has had, and rolls the service back to any of them.
 */
public final class RevisionRoutes {
  private static final int GONE = 410;

  private final Gate gate;
  private final Idempotency keyed;
  private final Executor reader;

  public RevisionRoutes(Gate gate, Idempotency keyed, Executor reader) {
    this.gate = gate;
    this.keyed = keyed;
    this.reader = reader;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .get("/skep/v1/services/{id}/revisions", gate.reading(gate.ofView(this::list)))
        .post("/skep/v1/services/{id}/rollback", gate.leading(keyed.once(this::rollBack)));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    ActiveSwarm swarm = gate.manager();
    SwarmView view = source.get();
    String asked = request.variable("id");
    Optional<PageQuery> paged = PageQuery.of(request.query());
    return CompletableFuture.supplyAsync(() -> list(swarm, request, view, asked, paged), reader);
  }

  private ApiResponse list(
      ActiveSwarm swarm,
      ApiRequest request,
      SwarmView view,
      String asked,
      Optional<PageQuery> paged) {
    SwarmHistory history = swarm.history().readFor(request);
    EventSight sight = Sights.of(request, swarm);
    HistoryLookup lookup = new HistoryLookup(history, view, sight::hasSeen);
    NamedObject found = lookup.object(EntityKind.SERVICE, asked);
    if (!sight.hasSeen(found.persistenceId())) {
      throw LostHistory.notFound(view, "service " + asked + " not found");
    }
    ServiceId id = new ServiceId(found.id());
    boolean needsView = found.isRemoved() && history.eventsOf(found.persistenceId()).isShortened();
    ServiceRevisions revisions =
        revisions(
            history,
            needsView
                ? swarm
                    .view()
                    .at(found.lastIndex() - 1, after -> history.after(after, SwarmHistory.PAGE))
                : view,
            id);
    RevisionPage page =
        paged
            .map(query -> revisions.page(query.before(), query.limit(), query.fold()))
            .orElseGet(() -> new RevisionPage(revisions.all(), OptionalLong.empty()));
    String name =
        view.service(id)
            .map(service -> service.value().spec())
            .or(() -> revisions.get(revisions.newest()).map(Revision::spec))
            .map(ServiceSpec::name)
            .orElse("");
    ObjectNode json = Json.object().put("id", id.value()).put("name", name);
    page.next().ifPresent(next -> json.put("next", next));
    Differences specs =
        new Differences(networks(history, view), Masking.unless(request.query().flag("reveal")));
    Predicate<Revision> readable = each -> sight.sight().reads(Kind.SERVICE, each.spec().labels());
    Iterator<ObjectNode> lines =
        page.lines()
            .filter(line -> readable.test(line.revision()))
            .map(
                line ->
                    RevisionJson.of(
                        line,
                        Optional.ofNullable(line.before()).filter(readable).orElse(null),
                        revisions.newest(),
                        specs))
            .iterator();
    return lookup.noting(
        new HistoryLists(reader).within(json, "revisions", lines),
        found,
        asked,
        each -> sight.hasSeen(each.persistenceId()));
  }

  private static ServiceRevisions revisions(SwarmHistory history, SwarmView view, ServiceId id) {
    return ServiceRevisions.of(
            history.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id)
        .orElseThrow(() -> LostHistory.notFound(view, "service " + id.value() + " not found"));
  }

  /** Maps network IDs to names; a removed network's name is read from its first event. */
  private static UnaryOperator<String> networks(SwarmHistory history, SwarmView view) {
    Map<String, String> names = new HashMap<>();
    return network ->
        names.computeIfAbsent(
            network,
            id ->
                view.shared()
                    .nameOf(EntityKind.NETWORK, id)
                    .or(
                        () ->
                            history
                                .eventsOf(EntityKind.NETWORK.persistenceId(id))
                                .between(1, 1)
                                .map(stored -> LoggedEvents.of(stored).recorded().event())
                                .flatMap(
                                    event ->
                                        event instanceof NetworkCreated created
                                            ? Stream.ofNullable(created.spec().name())
                                            : Stream.empty())
                                .findFirst())
                    .orElse(id));
  }

  private CompletionStage<ApiResponse> rollBack(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    String asked = request.variable("id");
    long number = number(request);
    return Mutations.run(
        swarm,
        request,
        EntityKind.SERVICE,
        asked,
        () ->
            CompletableFuture.supplyAsync(() -> revision(swarm, asked, number), reader)
                .thenCompose(revision -> ServiceChanges.rollBack(swarm, request, asked, revision)));
  }

  /** Reads a revision of a service from disk; throws {@link ApiException} if there is none. */
  public static Revision revision(ActiveSwarm swarm, String asked, long number) {
    SwarmView view = swarm.view().current();
    var service = ObjectLookup.service(view, asked);
    long newest = service.value().revision();
    if (number < 1 || number > newest) {
      throw ErrorResponses.of(new NoSuchRevision(service.id().value(), number, newest));
    }
    return revisions(swarm.history(), view, service.id())
        .get(number)
        .orElseThrow(
            () ->
                new ApiException(
                    GONE,
                    "revision %d of service %s %s (expected: one that 'skep revisions' lists)"
                        .formatted(
                            number,
                            service.value().name(),
                            view.horizon().isOfArchive()
                                ? "is in the archive"
                                : "was a run or a scaling, which the retention has removed")));
  }

  /** Parses the revision that a rollback names; throws {@link ApiException} 400. */
  public static long number(ApiRequest request) {
    String text = request.query().text("revision");
    if (text.matches("[0-9]{1,18}")) {
      return Long.parseLong(text);
    }
    throw new ApiException(400, "revision: '" + text + "' (expected: a number from 1)");
  }
}
