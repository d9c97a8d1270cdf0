package io.skep.api.secret;

import io.skep.access.Kind;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.ByteLists;
import io.skep.api.json.DockerMapper;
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

/** The routes for either secrets or configs; {@code K} is the type of their IDs. */
public final class PayloadRoutes<K extends Comparable<K>> {
  private static final Pattern VERSION = Pattern.compile("[0-9]{1,18}");

  private final PayloadKind<K> kind;
  private final Gate gate;

  public PayloadRoutes(PayloadKind<K> kind, Gate gate) {
    this.kind = kind;
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    String path = "/" + kind.entity() + "s";
    routes
        .get(path, gate.ofView(this::list))
        .post(path + "/create", this::create)
        .get(path + "/{id}", gate.ofView(this::inspect))
        .delete(path + "/{id}", Mutations.ofObject(gate, kind.entity(), this::remove))
        .post(path + "/{id}/update", this::update);
  }

  private CompletionStage<ApiResponse> list(ApiRequest request, Supplier<SwarmView> source) {
    FilterSet filters = new FilterSet(request.filters(500)).accepting(kind.filters());
    ActiveSwarm swarm = gate.manager();
    Kind listed = kind.entity() == EntityKind.SECRET ? Kind.SECRET : Kind.CONFIG;
    var found =
        kind.all(source.get()).entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .filter(each -> request.shows(listed, each.getValue().value().spec().labels()))
            .filter(each -> passes(filters, each.getKey(), each.getValue().value()))
            .toList();
    return CompletableFuture.completedFuture(
        ByteLists.array(found, each -> json(swarm, each.getKey(), each.getValue())));
  }

  private boolean passes(FilterSet filters, K id, SealedPayload held) {
    return filters.prefix("id", id::toString)
        && filters.prefix("name", held::name)
        && filters.exact("names", held::name)
        && filters.labels("label", Objects.requireNonNullElse(held.spec().labels(), Map.of()));
  }

  private byte[] json(ActiveSwarm swarm, K id, Versioned<SealedPayload> entry) {
    SealedPayload held = entry.value();
    byte[] payload =
        kind.showsPayload()
            ? swarm.secrets().payload(object(id), held.sealed()).orElse(new byte[0])
            : new byte[0];
    return DockerMapper.write(
        json -> {
          json.writeStartObject();
          MetaJson.write(json, id.toString(), entry.index(), held.createdAt(), held.updatedAt());
          json.writeObjectFieldStart("Spec");
          json.writeStringField("Name", held.name());
          json.writeObjectField("Labels", held.spec().labels());
          if (payload.length > 0) {
            json.writeBinaryField("Data", payload);
          }
          if (held.spec().driver() != null) {
            json.writeObjectField("Driver", held.spec().driver());
          }
          if (held.spec().templating() != null) {
            json.writeObjectField("Templating", held.spec().templating());
          }
          json.writeEndObject();
          json.writeEndObject();
        });
  }

  private String object(K id) {
    return kind.entity().persistenceId(id.toString());
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    ActiveSwarm swarm = gate.manager();
    Found<K, SealedPayload> found = kind.find(source.get(), request.variable("id"));
    return CompletableFuture.completedFuture(ByteLists.one(json(swarm, found.id(), found.entry())));
  }

  private record Created(@com.fasterxml.jackson.annotation.JsonProperty("ID") String id) {}

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    PayloadRequest sent = PayloadRequest.read(request.json(), kind);
    byte[] payload = sent.payload();
    ActiveSwarm swarm = gate.manager();
    PayloadSpec spec = kind.kept(sent.spec());
    if (spec.templating() != null && !request.version().atLeast(1, 37)) {
      throw new ApiException(
          400,
          kind.entity()
              + " templating is not supported on the specified API version: "
              + request.version());
    }
    String name = Objects.requireNonNullElse(spec.name(), "");
    return Mutations.run(
        swarm,
        request,
        kind.entity(),
        name,
        () -> {
          ErrorResponses.require(kind.fault(spec, payload.length));
          return requireDriver(swarm, spec).thenCompose(_ -> store(swarm, request, spec, payload));
        });
  }

  /** Fails if the secret names a driver that this manager, the leader, cannot call. */
  private static CompletionStage<Void> requireDriver(ActiveSwarm swarm, PayloadSpec spec) {
    LogDriver driver = spec.driver();
    String name = driver == null ? null : driver.name();
    return name == null
        ? CompletableFuture.completedFuture(null)
        : swarm
            .secretDrivers()
            .lookUp(name)
            .thenAccept(absence -> ErrorResponses.require(absence.map(why -> why.refusal(name))));
  }

  private CompletionStage<ApiResponse> store(
      ActiveSwarm swarm, ApiRequest request, PayloadSpec spec, byte[] payload) {
    K id = kind.id(swarm.ids().next());
    SealedBytes sealed = swarm.secrets().sealPayload(object(id), payload);
    return kind.ask(
            swarm.commands(), id, new CreatePayload(spec, sealed), ErrorResponses.meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.json(201, new Created(id.toString())));
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    PayloadRequest sent = PayloadRequest.read(request.json(), kind);
    byte[] payload = sent.payload();
    String version = request.query().text("version");
    if (!VERSION.matcher(version).matches()) {
      throw new ApiException(400, "invalid " + kind.entity() + " version");
    }
    ActiveSwarm swarm = gate.manager();
    String asked = request.variable("id");
    return Mutations.run(
        swarm,
        request,
        kind.entity(),
        asked,
        () -> {
          Found<K, SealedPayload> found = kind.find(swarm.view().current(), asked);
          SealedPayload held = found.value();
          requireLabelsOnly(swarm, found.id(), held, sent, payload);
          Versions.require(found.entry(), Long.parseLong(version));
          PayloadSpec wanted = held.spec().labelled(sent.labels());
          return kind.ask(
                  swarm.commands(),
                  found.id(),
                  new UpdatePayload(wanted, held.revision()),
                  ErrorResponses.meta(request))
              .thenAccept(ErrorResponses::requireDone)
              .thenApply(_ -> ApiResponse.empty(200));
        });
  }

  private void requireLabelsOnly(
      ActiveSwarm swarm, K id, SealedPayload held, PayloadRequest sent, byte[] payload) {
    boolean renamed = !held.name().equals(sent.name());
    boolean changed =
        payload.length > 0
            && !swarm
                .secrets()
                .payload(object(id), held.sealed())
                .filter(present -> Arrays.equals(present, payload))
                .isPresent();
    if (renamed || changed) {
      throw ErrorResponses.of(new OnlyLabels());
    }
  }

  private CompletionStage<ApiResponse> remove(ActiveSwarm swarm, ApiRequest request, String asked) {
    K id = kind.find(swarm.view().current(), asked).id();
    return kind.ask(swarm.commands(), id, new RemovePayload(), ErrorResponses.meta(request))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireRemoved(
                  commandResult, new NotFound(kind.entity(), id.toString()));
              return ApiResponse.empty(204);
            });
  }
}
