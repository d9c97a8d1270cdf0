package io.skep.api.subscription;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.audit.history.EventTimes;
import io.skep.audit.webhook.SigningKey;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.subscription.SubscriptionCommand.Acknowledge;
import io.skep.entity.subscription.SubscriptionCommand.CreateSubscription;
import io.skep.entity.subscription.SubscriptionCommand.Redeliver;
import io.skep.entity.subscription.SubscriptionCommand.RemoveSubscription;
import io.skep.model.EntityKind;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.SealedBytes;
import io.skep.model.SubscriptionId;
import io.skep.model.input.When;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * {@code /skep/v1/subscriptions}: named subscriptions to events. Each has a cursor, the index of
 * the last acknowledged event. The secret of a webhook is returned only once, when it is created.
 */
public final class SubscriptionRoutes {
  public static final String PATH = "/skep/v1/subscriptions";

  private final ManagerGate gate;
  private final SecureRandom random = new SecureRandom();

  public SubscriptionRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get(PATH, gate.onLeader(this::list))
        .post(PATH, gate.onLeader(this::create))
        .get(PATH + "/{id}", gate.onLeader(this::inspect))
        .delete(
            PATH + "/{id}",
            gate.onLeader(
                Mutations.handlerFor(gate, EntityKind.SUBSCRIPTION, SubscriptionRoutes::remove)))
        .post(PATH + "/{id}/ack", gate.onLeader(this::acknowledge))
        .post(
            PATH + "/{id}/redeliver",
            gate.onLeader(
                Mutations.handlerFor(
                    gate, EntityKind.SUBSCRIPTION, SubscriptionRoutes::redeliver)));
  }

  /** Returns a subscription by its name or id; throws {@link ApiException} 404 if there is none. */
  public static Found<SubscriptionId, Subscription> find(SwarmView view, String nameOrId) {
    return ObjectLookup.find(
        EntityKind.SUBSCRIPTION,
        nameOrId,
        view.shared().subscriptions(),
        SubscriptionId::value,
        (id, subscription) -> subscription.name().equals(nameOrId));
  }

  private CompletionStage<ApiResponse> list(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode all = json.putArray("subscriptions");
    swarm.view().current().shared().subscriptions().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(each -> all.add(toJson(swarm, each.getKey(), each.getValue().value())));
    return CompletableFuture.completedFuture(ApiResponse.json(200, json));
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    Found<SubscriptionId, Subscription> found =
        find(swarm.view().current(), request.variable("id"));
    return CompletableFuture.completedFuture(
        ApiResponse.json(200, toJson(swarm, found.id(), found.value())));
  }

  private static ObjectNode toJson(
      ActiveSwarm swarm, SubscriptionId id, Subscription subscription) {
    long cursor =
        Math.max(subscription.progress().cursor(), swarm.commands().highestUnstoredAck(id));
    return SubscriptionJson.of(id, subscription, cursor);
  }

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    String name = request.json().path("name").asText();
    return Mutations.runAudited(
        swarm, request, EntityKind.SUBSCRIPTION, name, () -> create(swarm, request));
  }

  private CompletionStage<ApiResponse> create(ActiveSwarm swarm, ApiRequest request) {
    SubscriptionRequest parsed =
        SubscriptionRequest.read(request.json(), request.receivedAt(), random);
    SubscriptionId id = new SubscriptionId(swarm.ids().next());
    SealedBytes secret = parsed.key().map(key -> encryptKey(swarm, id, key)).orElse(null);
    long lastIndex = swarm.view().current().index();
    long after =
        switch (parsed.after().orElse(new When.Event(lastIndex))) {
          case When.Event(long index) -> index;
          case When.Time time -> // a typed time is a range, such as a whole day
              EventTimes.lastIndexAt(
                  index -> swarm.history().eventsAfter(index, 1), lastIndex, time.last());
        };
    if (after > lastIndex) {
      throw new ApiException(400, "after: " + after + " (expected: at most " + lastIndex + ")");
    }
    return execute(swarm, id, new CreateSubscription(parsed.spec(), after, secret), request)
        .thenApply(
            done -> {
              Subscription created = find(swarm.view().current(), id.value()).value();
              ObjectNode json = toJson(swarm, id, created);
              parsed.key().ifPresent(key -> json.put("secret", key.text()));
              return ApiResponse.json(201, json);
            });
  }

  private static SealedBytes encryptKey(ActiveSwarm swarm, SubscriptionId id, SigningKey key) {
    return swarm
        .secretBox()
        .sealPayload(
            EntityKind.SUBSCRIPTION.persistenceId(id.value()),
            key.text().getBytes(StandardCharsets.US_ASCII));
  }

  private static CompletionStage<ApiResponse> remove(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    SubscriptionId id = find(swarm.view().current(), nameOrId).id();
    return swarm
        .commands()
        .subscription(id, new RemoveSubscription(), ErrorResponses.commandMeta(request))
        .thenApply(
            result -> {
              ErrorResponses.requireRemoved(
                  result, new NotFound(EntityKind.SUBSCRIPTION, id.value()));
              return ApiResponse.empty(204);
            });
  }

  private static CompletionStage<ApiResponse> redeliver(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    Found<SubscriptionId, Subscription> found = find(swarm.view().current(), nameOrId);
    ErrorResponses.throwIfRejected(
        found.value().checkSecretReadable(found.id(), swarm.secretBox()));
    return execute(swarm, found.id(), new Redeliver(), request)
        .thenApply(done -> ApiResponse.empty(204));
  }

  /**
   * Acknowledges all events up to {@code ?index=}. Rejections are not audited, because a client in
   * a loop would fill the log with them.
   */
  private CompletionStage<ApiResponse> acknowledge(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SubscriptionId id = find(swarm.view().current(), request.variable("id")).id();
    String text = request.query().text("index");
    if (!text.matches("\\d{1,18}")) {
      throw new ApiException(400, "index: " + text + " (expected: the index of an event)");
    }
    long index = Long.parseLong(text);
    return requireExistingIndex(swarm, index)
        // false: the acknowledgement need not be stored at once, only in a later batch.
        .thenCompose(synced -> execute(swarm, id, new Acknowledge(index, false), request))
        .thenApply(done -> ApiResponse.empty(204));
  }

  /** Refuses an index that no event has yet, as the subscriber would skip the events up to it. */
  private static CompletionStage<Void> requireExistingIndex(ActiveSwarm swarm, long index) {
    if (index <= swarm.view().current().index()) {
      return CompletableFuture.completedStage(null);
    }
    return swarm
        .leader()
        .upToDate()
        .thenAccept(
            synced -> {
              long last = swarm.view().current().index();
              if (index > last) {
                throw new ApiException(
                    400, "index: " + index + " (expected: at most " + last + ")");
              }
            });
  }

  /** Fetches from the leader the cursor of the subscription whose events are requested. */
  public static CompletionStage<Long> cursor(ManagerGate gate, ApiRequest eventsRequest) {
    ApiRequest inspect =
        new ApiRequest(
            eventsRequest.id(),
            eventsRequest.principal(),
            eventsRequest.receivedAt(),
            eventsRequest.version(),
            eventsRequest.versioned(),
            "GET",
            eventsRequest.path().replaceFirst("/events$", ""),
            eventsRequest.variables(),
            "",
            Query.NONE,
            eventsRequest.headers(),
            ByteString.emptyByteString());
    return gate.onLeader(new SubscriptionRoutes(gate)::inspect)
        .handle(inspect)
        .thenApply(SubscriptionRoutes::cursor);
  }

  private static long cursor(ApiResponse inspected) {
    if (!(inspected.body() instanceof ApiResponse.InMemory buffered)) {
      throw new IllegalStateException("a subscription: a stream (expected: a short answer)");
    }
    try {
      JsonNode json = Json.tree(buffered.bytes());
      if (inspected.status() != 200) {
        throw new ApiException(inspected.status(), json.path("message").asText());
      }
      return json.path("cursor").asLong();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static CompletionStage<Void> execute(
      ActiveSwarm swarm, SubscriptionId id, SubscriptionCommand command, ApiRequest request) {
    return swarm
        .commands()
        .subscription(id, command, ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone);
  }
}
