package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Rule;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.ca.CertificateAuthority;
import io.skep.ca.Pem;
import io.skep.ca.PkiException;
import io.skep.ca.RootCa;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.entity.access.AccessEvent.ClientCaReplaced;
import io.skep.entity.access.AccessEvent.CredentialIssued;
import io.skep.entity.access.AccessEvent.CredentialRevoked;
import io.skep.entity.access.Policy;
import io.skep.model.EntityKind;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** {@code /skep/v1/access}: shows and changes the access policy (roles, grants, credentials). */
public record AccessRoutes(ManagerGate gate) {
  private static final String PATH = "/skep/v1/access";
  private static final long MAX_TTL_SECONDS = Duration.ofDays(3650).toSeconds();

  /** Adds the routes that the leader answers. */
  public void addWriteRoutes(Router.Builder routes) {
    routes.post(
        PATH + "/enable",
        writeHandler(
            (request, response) -> {
              RootCa ca = RootCa.create(request.receivedAt(), new SecureRandom());
              return new AccessEnabled(
                  ca.certificate(), gate.activeSwarm().secretBox().seal(ca.key()));
            }));
    routes.post(PATH + "/rotate-ca", writeHandler(this::rotateCa));
    routes.post(
        PATH + "/roles", writeHandler((request, response) -> PolicyRequests.role(request.json())));
    routes.post(
        PATH + "/grants",
        writeHandler((request, response) -> PolicyRequests.grant(request.json())));
    routes.post(
        PATH + "/protection",
        // the rules on which requests need a second person's approval
        writeHandler((request, response) -> PolicyRequests.protection(request.json())));
    routes.post(PATH + "/credentials", writeHandler(this::issueCredential));
    routes.delete(
        PATH + "/credentials/{id}",
        writeHandler((request, response) -> new CredentialRevoked(request.variable("id"))));
    new ApprovalRoutes(gate).addWriteRoutes(routes);
  }

  /** Adds the route by which other managers have the leader log approval events. */
  public void addInternal(Router.Builder routes) {
    ApprovalLog.addTo(routes, gate);
  }

  /** Adds the routes that each manager answers itself. */
  public void addReadRoutes(Router.Builder routes, Identities identities) {
    routes.get(PATH, readHandler(request -> json(policy())));
    routes.get(
        PATH + "/self",
        readHandler(
            request ->
                Json.object()
                    .put("subject", request.principal().subject())
                    .putPOJO(
                        "rules",
                        identities.rights(request.principal()).rules().stream()
                            .map(Rule::toString)
                            .toList())));
    new ApprovalRoutes(gate).addReadRoutes(routes, identities);
  }

  private Policy policy() {
    return gate.activeSwarm().view().current().policy();
  }

  private Handler readHandler(Function<ApiRequest, JsonNode> response) {
    return gate.onThisNode(
        request ->
            CompletableFuture.completedFuture(ApiResponse.json(200, response.apply(request))));
  }

  /** Commits the event that the function builds; the function may add fields to the response. */
  private Handler writeHandler(BiFunction<ApiRequest, ObjectNode, AccessEvent> change) {
    return gate.onLeader(
        request -> {
          ActiveSwarm swarm = gate.activeSwarm();
          ObjectNode response = Json.object();
          return Mutations.runAudited(
              swarm,
              request,
              EntityKind.ACCESS,
              "",
              () ->
                  swarm
                      .commands()
                      .changeAccess(
                          change.apply(request, response), ErrorResponses.commandMeta(request))
                      .thenAccept(ErrorResponses::requireDone)
                      .thenApply(done -> ApiResponse.json(200, response)));
        });
  }

  private AccessEvent rotateCa(ApiRequest request, ObjectNode response) {
    List<String> holders =
        policy().certificates().stream()
            .filter(each -> request.receivedAt().isBefore(each.expiresAt()))
            .map(CredentialIssued::subject)
            .distinct()
            .sorted()
            .toList();
    if (!holders.isEmpty() && !request.query().flag("force")) {
      throw new ApiException(
          409,
          "a new CA ends the client certificates of %s (expected: --force, then new certificates)"
              .formatted(String.join(", ", holders)));
    }
    RootCa ca = RootCa.create(request.receivedAt(), new SecureRandom());
    response.put("ca", ca.certificate()).putPOJO("revoked", holders);
    return new ClientCaReplaced(ca.certificate(), gate.activeSwarm().secretBox().seal(ca.key()));
  }

  private AccessEvent issueCredential(ApiRequest request, ObjectNode response) {
    JsonNode body = request.json();
    AccessEnabled ca = policy().ca(); // that event holds the CA for client certificates
    if (ca == null) {
      throw new ApiException(400, "access control is off: run 'skep access enable'");
    }
    long seconds = body.path("ttlSeconds").asLong();
    if (seconds < 1 || seconds > MAX_TTL_SECONDS) {
      throw new ApiException(
          400,
          "ttlSeconds: %s (expected: 1 to %d)".formatted(body.path("ttlSeconds"), MAX_TTL_SECONDS));
    }
    String id = gate.activeSwarm().ids().next();
    String subject = body.path("subject").asText();
    Instant expiresAt = request.receivedAt().plusSeconds(seconds);
    response.put("id", id).put("expires", expiresAt.toString()).put("ca", ca.certificate());
    if (!body.has("request")) { // no certificate signing request
      String token = Tokens.create();
      response.put("token", token);
      return new CredentialIssued(id, subject, "token", Tokens.fingerprint(token), expiresAt);
    }
    try {
      String certificate =
          CertificateAuthority.of(ca.certificate(), ClientCaKey.decrypt(gate.activeSwarm(), ca))
              .signForApi(
                  body.path("request").asText(),
                  subject,
                  List.of(),
                  request.receivedAt(),
                  expiresAt);
      response.put("certificate", certificate);
      return new CredentialIssued(
          id,
          subject,
          "certificate",
          Tokens.fingerprint(Pem.firstCertificate(certificate)),
          expiresAt);
    } catch (PkiException e) {
      throw new ApiException(400, String.valueOf(e.getMessage()));
    }
  }

  private static ObjectNode json(Policy policy) {
    Map<String, List<Rule>> roles = new TreeMap<>(Policy.BUILT_IN_ROLES);
    roles.putAll(policy.roles());
    AccessEnabled ca = policy.ca();
    ObjectNode json =
        Json.object()
            .put("enabled", ca != null)
            .put("ca", ca == null ? null : ca.certificate())
            .putPOJO("roles", roles)
            .putPOJO("grants", policy.grants())
            .putPOJO("protection", policy.protection());
    ArrayNode credentials = json.putArray("credentials");
    policy
        .credentials()
        .values()
        .forEach(
            each ->
                credentials
                    .addObject()
                    .put("id", each.id())
                    .put("subject", each.subject())
                    .put("type", each.type())
                    .put("expires", each.expiresAt().toString()));
    return json;
  }
}
