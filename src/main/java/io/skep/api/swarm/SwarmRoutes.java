package io.skep.api.swarm;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.access.Needs;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.json.ByteLists;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.Versions;
import io.skep.ca.JoinToken;
import io.skep.ca.UnlockKey;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.entity.cluster.RootChange;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Sealed;
import io.skep.model.SecretBox;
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

/** Shows and updates the swarm object. */
public final class SwarmRoutes {
  private final Gate gate;
  private final SecureRandom random = new SecureRandom();

  public SwarmRoutes(Gate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes
        .get("/swarm", gate.ofView(this::inspect))
        .post("/swarm/update", this::update)
        .get("/swarm/unlockkey", this::unlockKey);
  }

  private CompletionStage<ApiResponse> inspect(ApiRequest request, Supplier<SwarmView> source) {
    Function<Sealed, String> tokens =
        request.shown().allow(Needs.TO_SEE_JOIN_TOKENS)
            ? gate.manager().secrets()::open
            : token -> "";
    return CompletableFuture.completedFuture(
        ByteLists.one(SwarmJson.render(cluster(source.get()), tokens)));
  }

  private static Versioned<Cluster> cluster(SwarmView view) {
    Versioned<Cluster> cluster = view.cluster();
    if (cluster == null) {
      throw new ApiException(503, Gate.NO_MANAGER);
    }
    return cluster;
  }

  private CompletionStage<ApiResponse> update(ApiRequest request) {
    SwarmSpec sent = DockerMapper.read(request.json(), SwarmSpec.class);
    long version = Versions.parse(request, "swarm");
    boolean worker = flag(request, "rotateWorkerToken");
    boolean manager = flag(request, "rotateManagerToken");
    boolean unlock = flag(request, "rotateManagerUnlockKey");
    ActiveSwarm swarm = gate.manager();
    return Mutations.run(
        swarm,
        request,
        EntityKind.SWARM,
        "",
        () -> update(swarm, request, sent, version, new Rotation(worker, manager, unlock)));
  }

  private CompletionStage<ApiResponse> update(
      ActiveSwarm swarm, ApiRequest request, SwarmSpec sent, long version, Rotation rotation) {
    ErrorResponses.require(SwarmSpecs.unreadable(sent));
    Versioned<Cluster> entry = cluster(swarm.view().current());
    ErrorResponses.require(SwarmSpecs.invalid(sent));
    Versions.require(entry, version);
    Cluster cluster = entry.value();
    Meta meta = ErrorResponses.meta(request);
    return CompletableFuture.supplyAsync(
            () -> RootRotationRequest.wanted(sent.caConfig(), cluster, means(swarm), meta.time()),
            task -> Thread.ofVirtual().name("next-root").start(task))
        .thenApply(root -> command(swarm, sent, cluster, rotation, root.orElse(null)))
        .thenCompose(command -> swarm.commands().cluster(command, meta))
        .thenApply(
            commandResult -> {
              ErrorResponses.requireDone(commandResult);
              return ApiResponse.empty(200);
            });
  }

  private RootRotationRequest.Means means(ActiveSwarm swarm) {
    SecretBox secrets = swarm.secrets();
    return new RootRotationRequest.Means(secrets::seal, secrets::open, swarm.external(), random);
  }

  private UpdateSwarm command(
      ActiveSwarm swarm,
      SwarmSpec sent,
      Cluster cluster,
      Rotation rotation,
      @Nullable RootChange root) {
    return new UpdateSwarm(
        SwarmSpecs.updated(sent),
        cluster.revision(),
        rotation.worker() ? token(swarm, cluster) : null,
        rotation.manager() ? token(swarm, cluster) : null,
        needsKey(sent, cluster, rotation)
            ? swarm.secrets().seal(UnlockKey.create(random).text())
            : null,
        root);
  }

  /** Whether autolock needs a new key: there is none yet, or the client wants to rotate it. */
  private static boolean needsKey(SwarmSpec sent, Cluster cluster, Rotation rotation) {
    return locks(sent) && (rotation.unlockKey() || cluster.unlockKey() == null);
  }

  private static boolean locks(SwarmSpec spec) {
    return spec.encryptionConfig() != null && spec.encryptionConfig().autoLockManagers();
  }

  /** The tokens and keys that the client wants to rotate. */
  private record Rotation(boolean worker, boolean manager, boolean unlockKey) {}

  private Sealed token(ActiveSwarm swarm, Cluster cluster) {
    String root = cluster.tlsInfo().trustRoot();
    return swarm.secrets().seal(JoinToken.create(root == null ? "" : root, random));
  }

  private static boolean flag(ApiRequest request, String name) {
    String text = request.query().text(name);
    return switch (text) {
      case "", "0", "f", "F", "false", "FALSE", "False" -> false;
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      default -> throw new ApiException(400, "invalid value for " + name + ": " + text);
    };
  }

  private record KeyAnswer(@JsonProperty("UnlockKey") String key) {}

  private CompletionStage<ApiResponse> unlockKey(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    Cluster cluster = cluster(swarm.view().current()).value();
    boolean locks = locks(cluster.spec());
    @Nullable Sealed key = cluster.unlockKey();
    return CompletableFuture.completedFuture(
        ApiResponse.json(
            200, new KeyAnswer(locks && key != null ? swarm.secrets().open(key) : "")));
  }
}
