package io.skep.api.revision;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.api.audit.HistoryLists;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.HistoryErrors;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.ManagerGate;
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
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.Revision;
import io.skep.audit.history.RevisionPage;
import io.skep.audit.history.ServiceRevisions;
import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.service.ServiceRejection.NoSuchRevision;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.display.SecretMasking;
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
 * lists the specs that a service has had, and rolls the service back to any of them. A view is the
 * swarm's state after an event; its horizon is the point before which events are pruned or
 * archived. A response header lists the IDs of earlier services of the same name.
 */
public record RevisionRoutes(ManagerGate gate, Idempotency idempotency, Executor diskExecutor) {
  private static final int GONE = 410;

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .get("/skep/v1/services/{id}/revisions", gate.consistentRead(gate.withView(this::list)))
        .post(
            "/skep/v1/services/{id}/rollback",
            gate.onLeader(idempotency.oncePerKey(this::rollBack)));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> viewSupplier) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = viewSupplier.get();
    String nameOrId = request.variable("id");
    Optional<PageQuery> pageQuery = PageQuery.of(request.query());
    return CompletableFuture.supplyAsync(
        () -> list(swarm, request, view, nameOrId, pageQuery), diskExecutor);
  }

  private ApiResponse list(
      ActiveSwarm swarm,
      ApiRequest request,
      SwarmView view,
      String nameOrId,
      Optional<PageQuery> pageQuery) {
    SwarmHistory history = swarm.history().cancellableBy(request);
    EventVisibility visibility = ClientVisibility.of(request, swarm);
    HistoryLookup lookup = new HistoryLookup(history, view, visibility::canSeeAnyEventOf);
    NamedObject found = lookup.object(EntityKind.SERVICE, nameOrId);
    if (!visibility.canSeeAnyEventOf(found.persistenceId())) {
      throw HistoryErrors.notFound(view, "service " + nameOrId + " not found");
    }
    ServiceId id = new ServiceId(found.id());
    // If a removed service's first events are archived, use the state just before its removal.
    boolean needsPastView =
        found.isRemoved() && history.eventsOf(found.persistenceId()).isPartlyArchived();
    ServiceRevisions revisions =
        revisions(
            history,
            needsPastView
                ? swarm
                    .view()
                    .at(
                        found.lastIndex() - 1,
                        after -> history.eventsAfter(after, SwarmHistory.PAGE_SIZE))
                : view,
            id);
    RevisionPage page =
        pageQuery
            .map(query -> revisions.page(query.before(), query.limit(), query.collapseSeries()))
            .orElseGet(() -> new RevisionPage(revisions.all(), OptionalLong.empty()));
    String name =
        view.service(id)
            .map(service -> service.value().spec())
            .or(() -> revisions.get(revisions.newest()).map(Revision::spec))
            .map(ServiceSpec::name)
            .orElse("");
    ObjectNode json = Json.object().put("id", id.value()).put("name", name);
    page.next().ifPresent(next -> json.put("next", next));
    Differences differ =
        new Differences(
            networkNames(history, view),
            SecretMasking.unlessRevealed(request.query().flag("reveal")));
    Predicate<Revision> readable =
        each -> visibility.permissions().canSeeObject(Kind.SERVICE, each.spec().labels());
    Iterator<ObjectNode> entries =
        page.entries()
            .filter(entry -> readable.test(entry.revision()))
            .map(
                entry ->
                    RevisionJson.of(
                        entry,
                        Optional.ofNullable(entry.before()).filter(readable).orElse(null),
                        revisions.newest(),
                        differ))
            .iterator();
    return lookup.withPreviousIds(
        new HistoryLists(diskExecutor).objectWithArray(json, "revisions", entries),
        found,
        nameOrId,
        each -> visibility.canSeeAnyEventOf(each.persistenceId()));
  }

  private static ServiceRevisions revisions(SwarmHistory history, SwarmView view, ServiceId id) {
    return ServiceRevisions.of(
            history.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id)
        .orElseThrow(() -> HistoryErrors.notFound(view, "service " + id.value() + " not found"));
  }

  /** Maps network IDs to names; a removed network's name is read from its first event. */
  private static UnaryOperator<String> networkNames(SwarmHistory history, SwarmView view) {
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
    ActiveSwarm swarm = gate.activeSwarm();
    String nameOrId = request.variable("id");
    long number = parseRevisionNumber(request);
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.SERVICE,
        nameOrId,
        () ->
            CompletableFuture.supplyAsync(() -> readRevision(swarm, nameOrId, number), diskExecutor)
                .thenCompose(
                    revision -> ServiceChanges.rollBack(swarm, request, nameOrId, revision)));
  }

  /** Reads a revision of a service from disk; throws {@link ApiException} if there is none. */
  public static Revision readRevision(ActiveSwarm swarm, String nameOrId, long number) {
    SwarmView view = swarm.view().current();
    var service = ObjectLookup.service(view, nameOrId);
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
                            view.horizon().isOfArchive() // the horizon is the archive's end
                                ? "is in the archive"
                                : "was a run or a scaling, which the retention has removed")));
  }

  public static long parseRevisionNumber(ApiRequest request) {
    String text = request.query().text("revision");
    if (text.matches("[0-9]{1,18}")) {
      return Long.parseLong(text);
    }
    throw new ApiException(400, "revision: '" + text + "' (expected: a number from 1)");
  }
}
