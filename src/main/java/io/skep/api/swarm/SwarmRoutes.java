package io.skep.api.swarm;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.access.RequiredActions;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.json.JsonResponses;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.Versions;
import io.skep.ca.PkiException;
import io.skep.ca.SignerUnavailable;
import io.skep.ca.rotation.KeyRotation;
import io.skep.ca.rotation.RootRotationRequest.Context;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Sealed;
import io.skep.model.SecretBox;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.model.spec.validation.SwarmSpecs;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The routes that show and update the swarm object. {@code Sealed} values are encrypted. */
public final class SwarmRoutes {
  private final ManagerGate gate; // refuses requests unless this node is a manager
  private final SecureRandom random = new SecureRandom();

  public SwarmRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/swarm", gate.withView(this::inspect))
        .post("/swarm/update", this::update)
        .get("/swarm/unlockkey", this::unlockKey);
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    Function<Sealed, String> tokens =
        request.readRights().allows(RequiredActions.TO_SEE_JOIN_TOKENS)
            ? gate.activeSwarm().secretBox()::decrypt
            : token -> "";
    return CompletableFuture.completedFuture(
        JsonResponses.one(SwarmJson.render(cluster(source.get()), tokens)));
  }

  private static Versioned<Cluster> cluster(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    if (cluster == null) {
      throw new ApiException(503, ManagerGate.NO_MANAGER);
    }
    return cluster;
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    SwarmSpec sent = DockerMapper.read(request.json(), SwarmSpec.class);
    long version = Versions.parse(request, "swarm");
    boolean rotateWorker = parseFlag(request, "rotateWorkerToken");
    boolean rotateManager = parseFlag(request, "rotateManagerToken");
    boolean rotateUnlockKey = parseFlag(request, "rotateManagerUnlockKey");
    ActiveSwarm swarm = gate.activeSwarm();
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.SWARM,
        "",
        () ->
            update(
                swarm,
                request,
                sent,
                version,
                new KeyRotation(rotateWorker, rotateManager, rotateUnlockKey)));
  }

  private CompletionStage<ApiResponse> update(
      ActiveSwarm swarm, ApiRequest request, SwarmSpec sent, long version, KeyRotation rotation) {
    ErrorResponses.throwIfRejected(SwarmSpecs.validateSyntax(sent));
    Versioned<Cluster> entry = cluster(swarm.view().current());
    ErrorResponses.throwIfRejected(SwarmSpecs.validate(sent));
    Versions.requireCurrent(entry, version);
    Cluster cluster = entry.value();
    Meta meta = ErrorResponses.commandMeta(request);
    // On its own thread, because creating the next root certificate may block on an external CA.
    return CompletableFuture.supplyAsync(
            () -> buildCommand(swarm, sent, cluster, rotation, meta),
            task -> Thread.ofVirtual().name("next-root").start(task))
        .thenCompose(command -> swarm.commands().cluster(command, meta))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> ApiResponse.empty(200));
  }

  private UpdateSwarm buildCommand(
      ActiveSwarm swarm, SwarmSpec sent, Cluster cluster, KeyRotation rotation, Meta meta) {
    SecretBox secrets = swarm.secretBox();
    Context crypto = new Context(secrets::seal, secrets::decrypt, swarm.externalCas(), random);
    try {
      return rotation.command(sent, cluster, crypto, meta.time());
    } catch (PkiException refused) {
      throw ErrorResponses.of(SpecFault.invalid(String.valueOf(refused.getMessage())));
    } catch (SignerUnavailable e) {
      throw new ApiException(500, "rpc error: code = Internal desc = " + e.getMessage());
    }
  }

  private static boolean parseFlag(ApiRequest request, String name) {
    String text = request.query().text(name);
    return switch (text) {
      case "", "0", "f", "F", "false", "FALSE", "False" -> false;
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      default -> throw new ApiException(400, "invalid value for " + name + ": " + text);
    };
  }

  private record KeyAnswer(@JsonProperty("UnlockKey") String key) {}

  private CompletionStage<ApiResponse> unlockKey(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    Cluster cluster = cluster(swarm.view().current()).value();
    boolean autoLock = cluster.spec().locksManagers();
    @Nullable Sealed key = cluster.unlockKey();
    return CompletableFuture.completedFuture(
        ApiResponse.json(
            200, new KeyAnswer(autoLock && key != null ? swarm.secretBox().decrypt(key) : "")));
  }
}
