package io.skep.api.network;

import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.proxy.EngineProxy;
import io.skep.model.spec.NetworkRequest;

/** Routes that change the swarm's networks, for requests forwarded by other managers. */
public final class ForwardedNetworks {
  private ForwardedNetworks() {}

  public static void add(Router.Builder routes, EngineProxy engineProxy, SwarmLifecycle lifecycle) {
    NetworkRoutes networks = new NetworkRoutes(engineProxy, lifecycle);
    ManagerGate gate = new ManagerGate(lifecycle);
    routes
        .post(
            "/networks/create",
            gate.onLeader(
                request ->
                    networks.create(
                        request, DockerMapper.read(request.json(), NetworkRequest.class))))
        .delete("/networks/{id}", networks.removeHandler());
  }
}
