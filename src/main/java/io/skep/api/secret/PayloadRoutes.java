package io.skep.api.secret;

import io.skep.access.Kind;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.JsonResponses;
import io.skep.api.json.MetaJson;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.FilterSet;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.resource.Versions;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.PayloadCommand.UpdatePayload;
import io.skep.entity.payload.PayloadRejection.OnlyLabels;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.EntityKind;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The routes for either secrets or configs, both called payloads; {@code K} is the type of their
 * IDs. "Sealed" means encrypted, which the swarm's secret box does.
 */
public final class PayloadRoutes<K extends Comparable<K>> {
  private static final Pattern VERSION = Pattern.compile("[0-9]{1,18}");

  private final PayloadKind<K> kind;
  private final ManagerGate gate;

  public PayloadRoutes(PayloadKind<K> kind, ManagerGate gate) {
    this.kind = kind;
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    String path = "/" + kind.entityKind() + "s";
    routes
        .get(path, gate.withView(this::list))
        .post(path + "/create", this::create)
        .get(path + "/{id}", gate.withView(this::inspect))
        .delete(path + "/{id}", Mutations.handlerFor(gate, kind.entityKind(), this::remove))
        .post(path + "/{id}/update", this::update);
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    // A malformed parameter gets status 500.
    FilterSet filters = new FilterSet(request.filters(500)).requireKnown(kind.supportedFilters());
    ActiveSwarm swarm = gate.activeSwarm();
    Kind accessKind = kind.entityKind() == EntityKind.SECRET ? Kind.SECRET : Kind.CONFIG;
    var found =
        kind.all(source.get()).entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .filter(each -> request.canRead(accessKind, each.getValue().value().spec().labels()))
            .filter(each -> matchesFilters(filters, each.getKey(), each.getValue().value()))
            .toList();
    return CompletableFuture.completedFuture(
        JsonResponses.array(found, each -> json(swarm, each.getKey(), each.getValue())));
  }

  private boolean matchesFilters(FilterSet filters, K id, SealedPayload stored) {
    return filters.matchesPrefix("id", id::toString)
        && filters.matchesPrefix("name", stored::name)
        && filters.matchesExactly("names", stored::name)
        && filters.matchesLabels(
            "label", Objects.requireNonNullElse(stored.spec().labels(), Map.of()));
  }

  private byte[] json(ActiveSwarm swarm, K id, Versioned<SealedPayload> entry) {
    SealedPayload stored = entry.value();
    byte[] payload =
        kind.showsPayload()
            ? swarm
                .secretBox()
                .decryptPayload(persistenceId(id), stored.sealed())
                .orElse(new byte[0])
            : new byte[0];
    return DockerMapper.write(
        json -> {
          json.writeStartObject();
          MetaJson.write(
              json, id.toString(), entry.index(), stored.createdAt(), stored.updatedAt());
          json.writeObjectFieldStart("Spec");
          json.writeStringField("Name", stored.name());
          json.writeObjectField("Labels", stored.spec().labels());
          if (payload.length > 0) {
            json.writeBinaryField("Data", payload);
          }
          if (stored.spec().driver() != null) {
            json.writeObjectField("Driver", stored.spec().driver());
          }
          if (stored.spec().templating() != null) {
            json.writeObjectField("Templating", stored.spec().templating());
          }
          json.writeEndObject();
          json.writeEndObject();
        });
  }

  private String persistenceId(K id) {
    return kind.entityKind().persistenceId(id.toString());
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    ActiveSwarm swarm = gate.activeSwarm();
    Found<K, SealedPayload> found = kind.find(source.get(), request.variable("id"));
    return CompletableFuture.completedFuture(
        JsonResponses.one(json(swarm, found.id(), found.entry())));
  }

  private record Created(@com.fasterxml.jackson.annotation.JsonProperty("ID") String id) {}

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    PayloadRequest sent = PayloadRequest.read(request.json(), kind);
    byte[] payload = sent.payload();
    ActiveSwarm swarm = gate.activeSwarm();
    PayloadSpec spec = kind.storedSpec(sent.spec());
    if (spec.templating() != null && !request.version().atLeast(1, 37)) {
      throw new ApiException(
          400,
          kind.entityKind()
              + " templating is not supported on the specified API version: "
              + request.version());
    }
    String name = Objects.requireNonNullElse(spec.name(), "");
    return Mutations.runAudited(
        swarm,
        request,
        kind.entityKind(),
        name,
        () -> {
          ErrorResponses.throwIfRejected(kind.validate(spec, payload.length));
          return requireDriver(swarm, spec).thenCompose(_ -> store(swarm, request, spec, payload));
        });
  }

  /** Fails if the secret names a driver that this manager, the leader, cannot call. */
  private static CompletionStage<Void> requireDriver(ActiveSwarm swarm, PayloadSpec spec) {
    LogDriver driver = spec.driver(); // a secret driver; the type is a name with options
    String name = driver == null ? null : driver.name();
    return name == null
        ? CompletableFuture.completedFuture(null)
        : swarm
            .secretDrivers()
            .checkEnabled(name)
            .thenAccept(
                problem ->
                    ErrorResponses.throwIfRejected(problem.map(why -> why.toSpecFault(name))));
  }

  private CompletionStage<ApiResponse> store(
      ActiveSwarm swarm, ApiRequest request, PayloadSpec spec, byte[] payload) {
    K id = kind.id(swarm.ids().next());
    SealedBytes sealed = swarm.secretBox().sealPayload(persistenceId(id), payload);
    return kind.execute(
            swarm.commands(),
            id,
            new CreatePayload(spec, sealed),
            ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.json(201, new Created(id.toString())));
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    PayloadRequest sent = PayloadRequest.read(request.json(), kind);
    byte[] payload = sent.payload();
    String version = request.query().text("version");
    if (!VERSION.matcher(version).matches()) {
      throw new ApiException(400, "invalid " + kind.entityKind() + " version");
    }
    ActiveSwarm swarm = gate.activeSwarm();
    String nameOrId = request.variable("id");
    return Mutations.runAudited(
        swarm,
        request,
        kind.entityKind(),
        nameOrId,
        () -> {
          Found<K, SealedPayload> found = kind.find(swarm.view().current(), nameOrId);
          SealedPayload stored = found.value();
          requireOnlyLabelsChanged(swarm, found.id(), stored, sent, payload);
          Versions.requireCurrent(found.entry(), Long.parseLong(version));
          PayloadSpec newSpec = stored.spec().withLabels(sent.labels());
          return kind.execute(
                  swarm.commands(),
                  found.id(),
                  new UpdatePayload(newSpec, stored.revision()),
                  ErrorResponses.commandMeta(request))
              .thenAccept(ErrorResponses::requireDone)
              .thenApply(_ -> ApiResponse.empty(200));
        });
  }

  private void requireOnlyLabelsChanged(
      ActiveSwarm swarm, K id, SealedPayload stored, PayloadRequest sent, byte[] payload) {
    boolean renamed = !stored.name().equals(sent.name());
    boolean changed =
        payload.length > 0
            && !swarm
                .secretBox()
                .decryptPayload(persistenceId(id), stored.sealed())
                .filter(current -> Arrays.equals(current, payload))
                .isPresent();
    if (renamed || changed) {
      throw ErrorResponses.of(new OnlyLabels()); // Only labels may be updated.
    }
  }

  private CompletionStage<ApiResponse> remove(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    K id = kind.find(swarm.view().current(), nameOrId).id();
    return kind.execute(
            swarm.commands(), id, new RemovePayload(), ErrorResponses.commandMeta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireRemoved(
                  commandResult, new NotFound(kind.entityKind(), id.toString()));
              return ApiResponse.empty(204);
            });
  }
}
