package io.skep.api.skep;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.ActiveSwarm;
import io.skep.api.ErrorResponses;
import io.skep.api.Gate;
import io.skep.api.Idempotency;
import io.skep.api.LostHistory;
import io.skep.api.Mutations;
import io.skep.api.ObjectLookup;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.service.ServiceRollback;
import io.skep.entity.service.ServiceRejection.NoSuchRevision;
import io.skep.model.EntityKind;
import io.skep.state.SwarmView;
import io.skep.state.history.Revision;
import io.skep.state.history.Revisions;
import io.skep.state.history.SpecDiff;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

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
    return CompletableFuture.supplyAsync(() -> list(swarm, view, asked), reader);
  }

  private static ApiResponse list(ActiveSwarm swarm, SwarmView view, String asked) {
    String id = id(view, asked);
    List<Revision> revisions =
        Revisions.of(
            swarm.history().of(EntityKind.SERVICE.persistenceId(id)).stream()
                .filter(event -> event.index() <= view.index())
                .toList());
    if (revisions.isEmpty()) {
      throw LostHistory.notFound(view, "service " + asked + " not found");
    }
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("id", id);
    json.put("name", String.valueOf(revisions.getLast().spec().name()));
    ArrayNode array = json.putArray("revisions");
    Revision before = null;
    for (Revision revision : revisions) {
      array.add(
          json(revision)
              .put("changed", revision.changed(before))
              .<ObjectNode>set(
                  "changes",
                  SpecDiff.of(
                      before == null ? Json.object() : DockerMapper.tree(before.spec()),
                      DockerMapper.tree(revision.spec()))));
      before = revision;
    }
    return ApiResponse.json(200, json);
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

  private static ObjectNode json(Revision revision) {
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
    json.set("spec", DockerMapper.tree(revision.spec()));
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
    String id = ObjectLookup.service(swarm.view().current(), asked).id().value();
    List<Revision> revisions =
        Revisions.of(swarm.history().of(EntityKind.SERVICE.persistenceId(id)));
    return revisions.stream()
        .filter(revision -> revision.number() == number)
        .findFirst()
        .orElseThrow(() -> ErrorResponses.of(new NoSuchRevision(id, number, revisions.size())));
  }

  /** Parses the number of a revision; throws {@link ApiException} 400. */
  public static long number(String text) {
    if (text.matches("[0-9]{1,18}")) {
      return Long.parseLong(text);
    }
    throw new ApiException(400, "revision: '" + text + "' (expected: a number from 1)");
  }
}
