package io.skep.daemon.manager;

import io.skep.api.control.AddressChangeRoute;
import io.skep.api.control.LocalManager;
import io.skep.api.control.ManagerSearchRoute;
import io.skep.daemon.peers.ManagerConnections;
import io.skep.daemon.peers.NodeContext;
import io.skep.dispatcher.SessionServer;
import io.skep.model.IdSource;
import io.skep.transport.ControlRoutes;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/** The routes that other nodes call on a manager after a node or manager changed its address. */
final class AddressChangeRoutes {
  private AddressChangeRoutes() {}

  static ControlRoutes routes(
      NodeContext context,
      LocalManager manager,
      ManagerConnections connections,
      ActorSystem<?> actors,
      ActorRef<SessionServer.Message> sessions,
      IdSource ids) {
    // A caller may act as a node if the leader would accept that node's session from its address.
    AddressChangeRoute.HostVerifier hostCheck =
        (node, callerAddress) -> SessionServer.checkSession(actors, sessions, node, callerAddress);
    return new AddressChangeRoute(manager, context.state(), hostCheck, context.clock(), ids)
        .routes()
        .and(new ManagerSearchRoute(context.state(), connections.addressHints()).routes());
  }
}
