package io.skep.daemon.archive;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.SkepApiRoutes;
import io.skep.api.SwarmApi;
import io.skep.api.audit.AuditRoutes;
import io.skep.api.audit.AuditSource;
import io.skep.api.audit.StatsRoutes;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.EngineUpstream;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.Router;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.volume.VolumeRoutes;
import io.skep.audit.history.EventHistory;
import io.skep.daemon.warmup.jit.FixedSwarm;
import io.skep.journal.EventLog;
import io.skep.leader.LeaderCommands;
import io.skep.model.IdSource;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretBox;
import io.skep.state.LiveView;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** The read-only API over an archived event log. Requests that need more than the log fail. */
final class ArchiveApi {
  private static final String READ_ONLY =
      "an archive can only be read, and has no engine, containers or logs of tasks";

  /** Stands in for the encryption keys, which an archive does not contain. */
  private static final class NoKeys implements SecretBox {
    @Override
    public Sealed seal(String text) {
      throw new ApiException(400, READ_ONLY);
    }

    @Override
    public SealedBytes sealPayload(String object, byte[] payload) {
      throw new ApiException(400, READ_ONLY);
    }

    @Override
    public String decrypt(Sealed sealed) {
      return "";
    }

    @Override
    public Optional<byte[]> decryptPayload(String object, SealedBytes sealed) {
      return Optional.empty();
    }
  }

  /** Rejects all requests without a route, which a Skep daemon would proxy to Docker Engine. */
  record NoEngine() implements EngineUpstream {
    @Override
    public Duplex open() throws IOException {
      throw new IOException(READ_ONLY);
    }

    @Override
    public ApiVersion oldestVersion() {
      return ApiVersion.MINIMUM;
    }

    @Override
    public RequestHead adaptRequest(RequestHead head, RequestTarget target) {
      throw new ApiException(400, READ_ONLY);
    }

    @Override
    public ResponseHead adaptResponse(ResponseHead head) {
      return head;
    }

    @Override
    public ApiException unreachableError(Throwable cause) {
      return new ApiException(400, READ_ONLY);
    }
  }

  private ArchiveApi() {}

  /** The route builders require {@code engine} and a TTL (zero), but no response uses them. */
  static Router of(EventLog log, LiveView view, EngineProxy engine, Executor readers) {
    FixedSwarm swarm = // a stub of a swarm with one manager and no agents
        FixedSwarm.of(
            view, new LeaderCommands(), log, new NoKeys(), new IdSource(new SecureRandom()));
    AuditSource audit = new AuditSource(new EventHistory(log), view, log::lastIndex);
    Router.Builder all = Router.builder();
    SwarmApi.addTo(all, engine, swarm, Duration.ZERO);
    NetworkRoutes.add(all, engine, swarm);
    new VolumeRoutes(engine, swarm, Duration.ZERO).addTo(all, UnaryOperator.identity());
    SkepApiRoutes.add(all, swarm, Duration.ZERO, readers);
    new AuditRoutes(swarm, () -> Optional.of(audit), readers).addTo(all);
    new StatsRoutes(swarm, () -> Optional.of(audit)).addTo(all);
    Handler ping =
        _ ->
            CompletableFuture.completedStage(
                ApiResponse.text(200, "OK").with("Api-Version", ApiVersion.MAXIMUM.toString()));
    Handler refused = _ -> CompletableFuture.failedStage(new ApiException(400, READ_ONLY));
    return Router.builder()
        .get("/_ping", ping)
        .on("HEAD", "/_ping", ping)
        .get("/info", _ -> CompletableFuture.completedStage(ApiResponse.json(200, info())))
        .include(all.build(), (method, handler) -> method.equals("GET") ? handler : refused)
        .build();
  }

  /** The part of {@code /info} that the Docker CLI checks before it lists nodes. */
  private static ObjectNode info() {
    ObjectNode info = Json.object();
    info.putObject("Swarm").put("LocalNodeState", "active").put("ControlAvailable", true);
    return info;
  }
}
