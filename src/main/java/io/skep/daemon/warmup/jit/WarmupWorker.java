package io.skep.daemon.warmup.jit;

import io.skep.agent.memory.InMemoryEngine;
import io.skep.api.SwarmApi;
import io.skep.api.access.RecordingFilter;
import io.skep.api.access.Sessions;
import io.skep.api.event.LoggedSwarmEvents;
import io.skep.api.http.ApiServer;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RequestFilter;
import io.skep.api.http.Router;
import io.skep.api.http.message.Headers;
import io.skep.api.proxy.EngineClient;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.swarm.SwarmInfoSection;
import io.skep.api.system.SystemRoutes;
import io.skep.audit.record.RequestLog;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.daemon.settings.Settings;
import io.skep.daemon.swarm.AuditRecordSender;
import io.skep.daemon.swarm.SwarmHost;
import io.skep.model.Release;
import io.skep.node.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;

/**
 * A temporary node that joins a fake manager to warm up the JVM. Its containers are in memory, so
 * it changes nothing on the host. It uses the Docker Engine only for ping and {@code docker info}.
 */
record WarmupWorker(ActorSystem<?> system, Settings settings, EngineProxy engine) {
  /** Starts the node, sends it the requests of {@code docker swarm join}, and stops it. */
  void join(WarmupManager manager, Path directory) throws IOException {
    InstantSource clock = InstantSource.system();
    ListenAddress socket = new ListenAddress.Unix(directory.resolve("api"));
    DaemonOptions options =
        new DaemonOptions(
            directory,
            List.of(socket),
            engine.client().address(),
            new InMemoryEngine(clock),
            settings,
            null,
            Optional.empty());
    try (DataDirectory dataDir = DataDirectory.lock(directory);
        SwarmHost host = new SwarmHost(options, dataDir, clock, system);
        RequestLog requestLog =
            new RequestLog(
                dataDir.swarmDir(),
                host::nodeId,
                new AuditRecordSender(host),
                clock,
                RequestLog.MAX_SPOOL_BYTES);
        ApiServer _ = serve(options, host, requestLog)) {
      // A worker does not listen on this port, but its other ports, such as gossip, derive from it.
      // The default would clash with the real node, and a constant with other Skep daemons here.
      long port = 1 + ProcessHandle.current().pid() % 2_000;
      String body =
          """
          {"ListenAddr":"127.0.0.1:%d","AdvertiseAddr":"127.0.0.1","RemoteAddrs":["%s"],"JoinToken":"%s"}\
          """
              .formatted(port, manager.address(), manager.token());
      EngineClient client = new EngineClient(socket);
      client.get("/_ping").toCompletableFuture().join();
      Headers json = Headers.NONE.with("Content-Type", "application/json");
      EngineClient.Response response =
          client
              .send("POST", "/swarm/join", json, ByteString.fromString(body))
              .toCompletableFuture()
              .join();
      if (response.head().status() != 200) {
        throw new IOException(response.body().utf8String().strip());
      }
      client.get("/info").toCompletableFuture().join();
    }
  }

  private ApiServer serve(DaemonOptions options, SwarmHost host, RequestLog requestLog)
      throws IOException {
    Router.Builder routes = Router.builder();
    SystemRoutes.add(
        routes,
        engine,
        new SwarmInfoSection(host, List::of),
        new LoggedSwarmEvents(host),
        Release.CURRENT.version(),
        Clock.systemUTC());
    SwarmApi.addTo(routes, engine, host, settings.idempotencyKeyTtl());
    Router router = routes.build();
    host.setForwardedApi(new ForwardedApi(router, engine, system));
    host.restore();
    RequestFilter auditFilter =
        new RecordingFilter(
            RequestFilter.NONE, requestLog, host, engine, new Sessions(InstantSource.system()));
    return ApiServer.start(system, options.hosts(), router, engine, auditFilter);
  }
}
