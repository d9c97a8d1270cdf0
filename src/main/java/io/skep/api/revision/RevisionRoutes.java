package io.skep.api.revision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.audit.HistoryLists;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.LostHistory;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.service.ServiceRollback;
import io.skep.audit.history.Revision;
import io.skep.audit.history.Revisions;
import io.skep.audit.history.SpecDiff;
import io.skep.entity.service.ServiceRejection.NoSuchRevision;
import io.skep.model.EntityKind;
import io.skep.state.SwarmView;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /skep/v1/services/{id}/revisions} and {@code POST /skep/v1/services/{id}/rollback}:
 * lists all specs that a service has had, and returns it to any of them.
 */
public final class RevisionRoutes {
  private final Gate gate;
  private final Idempotency keyed;
  private final Executor reader;

  /**
   * Creates the routes.
   *
   * @param reader runs tasks that read from disk
   */
  public RevisionRoutes(Gate gate, Idempotency keyed, Executor reader) {
    this.gate = gate;
    this.keyed = keyed;
    this.reader = reader;
  }

  /** Adds the routes to the table. */
  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .get("/skep/v1/services/{id}/revisions", gate.reading(gate.ofView(this::list)))
        .post("/skep/v1/services/{id}/rollback", gate.leading(keyed.once(this::rollBack)));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    ActiveSwarm swarm = gate.manager();
    SwarmView view = source.get();
    String asked = request.variable("id");
    return CompletableFuture.supplyAsync(
        () -> list(swarm.history().readFor(request), view, asked), reader);
  }

  private ApiResponse list(SwarmHistory history, SwarmView view, String asked) {
    String id = id(view, asked);
    Supplier<Stream<Revision>> revisions =
        () ->
            Revisions.of(
                history
                    .of(EntityKind.SERVICE.persistenceId(id))
                    .takeWhile(event -> event.index() <= view.index()));
    Revision first =
        revisions
            .get()
            .findFirst()
            .orElseThrow(() -> LostHistory.notFound(view, "service " + asked + " not found"));
    AtomicReference<@Nullable Revision> before = new AtomicReference<>();
    return new HistoryLists(reader)
        .within(
            Json.object().put("id", id).put("name", String.valueOf(first.spec().name())),
            "revisions",
            revisions.get().map(revision -> json(revision, before.getAndSet(revision))).iterator());
  }

  /** Finds the service's id. A removed service is found by its full id only. */
  private static String id(SwarmView view, String asked) {
    try {
      return ObjectLookup.service(view, asked).id().value();
    } catch (ApiException e) {
      if (e.status() == 404) {
        return asked;
      }
      throw e;
    }
  }

  private static ObjectNode json(Revision revision, @Nullable Revision before) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("revision", revision.number());
    json.put("index", revision.index());
    json.put("time", revision.meta().time().toString());
    json.put("principal", revision.meta().principal().toString());
    json.put("cause", revision.meta().cause().toString());
    json.put("origin", revision.origin().name().toLowerCase(Locale.ROOT));
    if (revision.sameAs() != null) {
      json.put("sameAs", revision.sameAs());
    }
    if (revision.outcome() != null) {
      json.set("updateStatus", DockerMapper.tree(revision.outcome()));
    }
    JsonNode spec = DockerMapper.tree(revision.spec());
    json.set("spec", spec);
    json.put("changed", revision.changed(before));
    json.set(
        "changes",
        SpecDiff.of(before == null ? Json.object() : DockerMapper.tree(before.spec()), spec));
    return json;
  }

  private CompletionStage<ApiResponse> rollBack(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    String asked = request.variable("id");
    long number = number(request.query().text("revision"));
    return Mutations.run(
        swarm,
        request,
        EntityKind.SERVICE,
        asked,
        () ->
            CompletableFuture.supplyAsync(() -> revision(swarm, asked, number), reader)
                .thenCompose(revision -> ServiceRollback.to(swarm, request, asked, revision)));
  }

  /** Reads a revision of a service from disk; throws {@link ApiException} if there is none. */
  public static Revision revision(ActiveSwarm swarm, String asked, long number) {
    var service = ObjectLookup.service(swarm.view().current(), asked);
    String id = service.id().value();
    return Revisions.of(swarm.history().of(EntityKind.SERVICE.persistenceId(id)))
        .filter(revision -> revision.number() == number)
        .findFirst()
        .orElseThrow(
            () -> ErrorResponses.of(new NoSuchRevision(id, number, service.value().revision())));
  }

  /** Parses the number of a revision; throws {@link ApiException} 400. */
  public static long number(String text) {
    if (text.matches("[0-9]{1,18}")) {
      return Long.parseLong(text);
    }
    throw new ApiException(400, "revision: '" + text + "' (expected: a number from 1)");
  }
}
