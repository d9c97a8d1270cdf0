package io.skep.api.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.ca.JoinToken;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterCommand.IssueJoinPass;
import io.skep.entity.cluster.ClusterCommand.RevokeJoinPass;
import io.skep.entity.cluster.ClusterEvent.JoinPassIssued;
import io.skep.entity.cluster.JoinPass;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.json.ApiString;
import io.skep.model.spec.node.NodeRole;
import io.skep.state.Versioned;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code /skep/v1/tokens}: join tokens that expire and admit only a given number of nodes, called
 * {@link JoinPass}es. A token is returned once, on creation; only its fingerprint is stored.
 */
public final class TokenRoutes {
  private static final String PATH = "/skep/v1/tokens";
  private static final Set<String> ROLES = ApiString.all(NodeRole.values());
  private static final long MAX_TTL_SECONDS = 365L * 24 * 3600;

  private final ManagerGate gate;
  private final SecureRandom random = new SecureRandom();

  public TokenRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes
        .get(PATH, gate.consistentRead(this::list))
        .post(PATH, gate.onLeader(this::create))
        .delete(PATH + "/{id}", gate.onLeader(this::remove));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode tokens = json.putArray("tokens");
    for (JoinPass pass : cluster(gate.activeSwarm()).passes().values()) {
      ObjectNode entry = putFields(tokens.addObject(), pass);
      entry.put("open", pass.isUsable(request.receivedAt()));
      ArrayNode used = entry.putArray("usedBy");
      pass.usedBy().forEach(node -> used.add(node.value()));
    }
    return CompletableFuture.completedFuture(ApiResponse.json(200, json));
  }

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    return Mutations.runAudited(swarm, request, EntityKind.SWARM, "", () -> create(swarm, request));
  }

  private CompletionStage<ApiResponse> create(ActiveSwarm swarm, ApiRequest request) {
    JsonNode body = request.json();
    String role = body.path("role").asText(NodeRole.WORKER.toString());
    if (!ROLES.contains(role)) {
      throw new ApiException(400, "role: " + role + " (expected: worker or manager)");
    }
    long seconds = requireNumber(body, "ttlSeconds", MAX_TTL_SECONDS);
    long uses = requireNumber(body, "uses", Long.MAX_VALUE);
    String trustRoot = cluster(swarm).tlsInfo().trustRoot();
    String token = JoinToken.create(trustRoot == null ? "" : trustRoot, random);
    Meta meta = ErrorResponses.commandMeta(request);
    JoinPassIssued pass =
        new JoinPassIssued(
            swarm.ids().next(),
            role,
            JoinToken.fingerprint(token),
            meta.time().plusSeconds(seconds),
            uses);
    return execute(swarm, new IssueJoinPass(pass, meta.time()), meta)
        .thenApply(done -> ApiResponse.json(201, createdJson(pass, token, meta.time())));
  }

  private static long requireNumber(JsonNode body, String field, long max) {
    JsonNode value = body.path(field);
    if (!value.canConvertToLong() || value.asLong() < 1 || value.asLong() > max) {
      throw new ApiException(
          400, field + ": " + value + " (expected: a number from 1 to " + max + ")");
    }
    return value.asLong();
  }

  private static ObjectNode createdJson(JoinPassIssued pass, String token, Instant now) {
    JoinPass created =
        new JoinPass(
            pass.id(),
            pass.role(),
            pass.fingerprint(),
            pass.expiresAt(),
            pass.uses(),
            List.of(),
            now);
    return putFields(JsonNodeFactory.instance.objectNode(), created).put("token", token);
  }

  private static ObjectNode putFields(ObjectNode json, JoinPass pass) {
    return json.put("id", pass.id())
        .put("role", pass.role())
        .put("uses", pass.uses())
        .put("createdAt", pass.createdAt().toString())
        .put("expiresAt", pass.expiresAt().toString());
  }

  private CompletionStage<ApiResponse> remove(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    String id = request.variable("id");
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.SWARM,
        "",
        () ->
            execute(swarm, new RevokeJoinPass(id), ErrorResponses.commandMeta(request))
                .thenApply(done -> ApiResponse.empty(204)));
  }

  private static CompletionStage<Void> execute(
      ActiveSwarm swarm, ClusterCommand command, Meta meta) {
    return swarm.commands().cluster(command, meta).thenAccept(ErrorResponses::requireDone);
  }

  private static Cluster cluster(ActiveSwarm swarm) {
    Versioned<Cluster> cluster = swarm.view().current().cluster();
    if (cluster == null) {
      throw new ApiException(503, "this manager does not know its swarm yet");
    }
    return cluster.value();
  }
}
