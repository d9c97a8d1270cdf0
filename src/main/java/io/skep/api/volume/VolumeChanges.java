package io.skep.api.volume;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.Versions;
import io.skep.command.admission.VolumeRules;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.EntityKind;
import io.skep.model.VolumeId;
import io.skep.model.json.DockerJson;
import io.skep.model.volume.VolumeSpec;
import io.skep.model.volume.VolumeSpecs;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Handles the requests that create, update or remove cluster (CSI) volumes, on the leader. */
public record VolumeChanges(ManagerGate gate, Idempotency idempotency) {

  /** The body of an update request. Only the availability can be changed. */
  @DockerJson
  record Update(@Nullable Spec spec) {
    @DockerJson
    record Spec(@Nullable String availability) {}
  }

  public VolumeChanges(ManagerGate gate, Duration idempotencyKeyTtl) {
    this(gate, new Idempotency(gate, idempotencyKeyTtl));
  }

  public static Optional<String> requestedAvailability(ApiRequest request) {
    return Optional.ofNullable(DockerMapper.read(request.jsonOrEmpty(), Update.class).spec())
        .map(Update.Spec::availability)
        .filter(value -> !value.isEmpty());
  }

  /** Validates a new spec, or throws {@link ApiException}, and resolves its secrets to IDs. */
  public static VolumeSpec validateAndResolve(SwarmView view, VolumeSpec sent) {
    ErrorResponses.throwIfRejected(VolumeSpecs.check(sent));
    return VolumeRules.resolveSecrets(view, sent);
  }

  /** Adds the routes that receive requests forwarded by other managers. */
  public void addTo(Router.Builder routes) {
    routes
        .post("/volumes/create", createHandler())
        .on("PUT", "/volumes/{name}", updateHandler())
        .delete("/volumes/{name}", removeHandler());
  }

  Handler createHandler() {
    return gate.onLeader(idempotency.oncePerKey(this::create)); // once per Idempotency-Key header
  }

  Handler updateHandler() {
    return gate.onLeader(
        idempotency.oncePerKey(
            Mutations.handlerFor(gate, EntityKind.VOLUME, VolumeChanges::update)));
  }

  Handler removeHandler() {
    return gate.onLeader(Mutations.handlerFor(gate, EntityKind.VOLUME, VolumeChanges::remove));
  }

  private CompletionStage<ApiResponse> create(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    VolumeSpec sent = DockerMapper.read(request.json(), VolumeSpec.class);
    return Mutations.runAudited( // logs a refusal as an event
        swarm,
        request,
        EntityKind.VOLUME,
        sent.name(),
        () -> {
          VolumeSpec spec = validateAndResolve(swarm.view().current(), sent);
          VolumeId id = new VolumeId(swarm.ids().next());
          return send(swarm, request, id, new VolumeCommand.CreateVolume(spec))
              .thenApply(
                  _ -> {
                    SwarmView view = swarm.view().current();
                    return ApiResponse.json(
                        201, VolumeJson.of(view, VolumeLookup.find(view, id.value())));
                  });
        });
  }

  private static CompletionStage<ApiResponse> update(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    long version = Versions.parse(request, "swarm object"); // Docker's words, for errors
    VolumeId id = VolumeLookup.find(swarm.view().current(), nameOrId);
    String availability = requestedAvailability(request).orElse(null);
    if (availability == null) {
      return CompletableFuture.completedFuture(ApiResponse.empty(200));
    }
    ErrorResponses.throwIfRejected(VolumeSpecs.checkAvailability(availability));
    return send(swarm, request, id, new VolumeCommand.UpdateVolume(availability, version))
        .thenApply(_ -> ApiResponse.empty(200));
  }

  private static CompletionStage<ApiResponse> remove(
      ActiveSwarm swarm, ApiRequest request, String nameOrId) {
    boolean force = request.query().flag("force");
    SwarmView view = swarm.view().current();
    return force && !VolumeLookup.exists(view, nameOrId)
        ? CompletableFuture.completedFuture(ApiResponse.empty(204))
        : send(
                swarm,
                request,
                VolumeLookup.find(view, nameOrId),
                new VolumeCommand.RemoveVolume(force))
            .thenApply(_ -> ApiResponse.empty(204));
  }

  private static CompletionStage<Void> send(
      ActiveSwarm swarm, ApiRequest request, VolumeId id, VolumeCommand command) {
    return swarm
        .commands()
        .volume(id, command, ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone);
  }
}
