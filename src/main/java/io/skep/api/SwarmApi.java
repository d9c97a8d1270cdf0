package io.skep.api;

import io.skep.api.gate.Gate;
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
import io.skep.api.service.ImagePins;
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
      Duration keyMemory) {
    new MembershipRoutes(lifecycle, new Gate(lifecycle)).addTo(routes);
    addObjects(routes, engineProxy, lifecycle, keyMemory);
  }

  /** Adds the routes that other managers may forward here; none is about this host itself. */
  public static void addPassedOn(
      Router.Builder routes,
      EngineProxy engineProxy,
      SwarmLifecycle lifecycle,
      Duration keyMemory) {
    addObjects(routes, engineProxy, lifecycle, keyMemory);
    ForwardedNetworks.add(routes, engineProxy, lifecycle);
    new VolumeChanges(new Gate(lifecycle), keyMemory).addTo(routes);
  }

  /** Runs a write on the leader, once per idempotency key, and its dry run on this manager. */
  private static Handler changing(Gate gate, Idempotency keyed, Handler handler) {
    return gate.changing(keyed.once(handler), handler);
  }

  private static void addObjects(
      Router.Builder routes,
      EngineProxy engineProxy,
      SwarmLifecycle lifecycle,
      Duration keyMemory) {
    MissingNetworks missing = new MissingNetworks(new LocalNetworks(engineProxy));
    Gate gate = new Gate(lifecycle);
    ImagePins pins = new ImagePins(new RegistryLookup(engineProxy), gate);
    Idempotency keyed = new Idempotency(gate, keyMemory);
    Router.Builder swarm = Router.builder();
    new SwarmRoutes(gate).addTo(swarm);
    new NodeRoutes(gate).addTo(swarm);
    new ServiceRoutes(gate).addTo(swarm);
    new TaskRoutes(gate).addTo(swarm);
    new PayloadRoutes<>(new SecretKind(), gate).addTo(swarm);
    new PayloadRoutes<>(new ConfigKind(), gate).addTo(swarm);
    routes.include(
        swarm.build(),
        (method, handler) ->
            switch (method) {
              case "GET" -> LimitedReads.reading(gate, handler);
              case "POST" -> missing.explaining(pins.pinning(changing(gate, keyed, handler)));
              default -> gate.leading(handler);
            });
    // Only the leader has sessions with the agents, which read the logs.
    Router.Builder logs = Router.builder();
    new LogRoutes(gate).addTo(logs);
    routes.include(logs.build(), (method, handler) -> gate.leading(handler));
  }
}
