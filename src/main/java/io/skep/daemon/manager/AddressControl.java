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

/** The control port routes used when a node or a manager has changed its address. */
final class AddressControl {
  private AddressControl() {}

  static ControlRoutes routes(
      NodeContext context,
      LocalManager manager,
      ManagerConnections links,
      ActorSystem<?> actors,
      ActorRef<SessionServer.Message> gate,
      IdSource ids) {
    AddressChangeRoute.Hosts hosts = (node, from) -> SessionServer.judge(actors, gate, node, from);
    return new AddressChangeRoute(manager, context.state(), hosts, context.clock(), ids)
        .routes()
        .and(new ManagerSearchRoute(context.state(), links.hints()).routes());
  }
}
