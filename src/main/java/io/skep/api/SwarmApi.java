package io.skep.api;

import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.idempotency.Idempotency;
import io.skep.api.network.ForwardedNetworks;
import io.skep.api.network.MissingNetworks;
import io.skep.api.node.NodeRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.LocalNetworks;
import io.skep.api.proxy.RegistryLookup;
import io.skep.api.resource.LimitedReads;
import io.skep.api.secret.ConfigKind;
import io.skep.api.secret.PayloadRoutes;
import io.skep.api.secret.SecretKind;
import io.skep.api.service.ImageDigestResolver;
import io.skep.api.service.ServiceRoutes;
import io.skep.api.swarm.MembershipRoutes;
import io.skep.api.swarm.SwarmRoutes;
import io.skep.api.task.LogRoutes;
import io.skep.api.task.TaskRoutes;
import io.skep.api.volume.VolumeChanges;
import java.time.Duration;

/** Registers Docker's API routes for swarm objects. All other requests go to the engine. */
public final class SwarmApi {
  private SwarmApi() {}

  /** Adds the routes. A response is cached by its {@code Idempotency-Key} for the given time. */
  public static void addTo(
      Router.Builder routes,
      EngineProxy engineProxy,
      SwarmLifecycle lifecycle,
      Duration idempotencyTtl) {
    new MembershipRoutes(lifecycle, new ManagerGate(lifecycle)).addTo(routes);
    addObjectRoutes(routes, engineProxy, lifecycle, idempotencyTtl);
  }

  /** Adds the routes that other managers may forward here; none is about this host itself. */
  public static void addForwardedRoutes(
      Router.Builder routes,
      EngineProxy engineProxy,
      SwarmLifecycle lifecycle,
      Duration idempotencyTtl) {
    addObjectRoutes(routes, engineProxy, lifecycle, idempotencyTtl);
    ForwardedNetworks.add(routes, engineProxy, lifecycle);
    new VolumeChanges(new ManagerGate(lifecycle), idempotencyTtl).addTo(routes);
  }

  /** Runs a write on the leader, once per idempotency key; a dry run stays on this manager. */
  private static Handler asWrite(ManagerGate gate, Idempotency idempotency, Handler handler) {
    return gate.onLeaderWithDryRun(idempotency.oncePerKey(handler), handler);
  }

  private static void addObjectRoutes(
      Router.Builder routes,
      EngineProxy engineProxy,
      SwarmLifecycle lifecycle,
      Duration idempotencyTtl) {
    MissingNetworks missingNetworks = new MissingNetworks(new LocalNetworks(engineProxy));
    ManagerGate gate = new ManagerGate(lifecycle);
    ImageDigestResolver digests = new ImageDigestResolver(new RegistryLookup(engineProxy), gate);
    Idempotency idempotency = new Idempotency(gate, idempotencyTtl);
    Router.Builder swarm = Router.builder();
    new SwarmRoutes(gate).addTo(swarm);
    new NodeRoutes(gate).addTo(swarm);
    new ServiceRoutes(gate).addTo(swarm);
    new TaskRoutes(gate).addTo(swarm);
    new PayloadRoutes<>(new SecretKind(), gate).addTo(swarm); // payloads: secrets and configs
    new PayloadRoutes<>(new ConfigKind(), gate).addTo(swarm);
    routes.include(
        swarm.build(),
        (method, handler) ->
            switch (method) {
              // Reads of clients with limited rights are never forwarded to the leader.
              case "GET" -> LimitedReads.localIfRestricted(gate, handler);
              case "POST" ->
                  // Resolves image tags to digests; explains the error if a network is only local.
                  missingNetworks.withExplanation(
                      digests.withPinnedImage(asWrite(gate, idempotency, handler)));
              default -> gate.onLeader(handler);
            });
    // Only the leader has sessions with the agents, which read the logs.
    Router.Builder logs = Router.builder();
    new LogRoutes(gate).addTo(logs);
    routes.include(logs.build(), (method, handler) -> gate.onLeader(handler));
  }
}
