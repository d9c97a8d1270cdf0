package io.skep.daemon.manager;

import io.skep.daemon.peers.NodeContext;
import io.skep.membership.admission.NodeAuthorizer;
import io.skep.node.ControlPortBindException;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.transport.ControlRoutes;
import io.skep.transport.ControlServer;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;

/** Opens the control port, on which a manager serves the other nodes. */
final class ControlPortOpener {
  private ControlPortOpener() {}

  static ControlServer open(
      ActorSystem<?> actors,
      NodeContext context,
      NodeAuthorizer nodeAuthorizer,
      ControlRoutes routes) {
    SwarmState state = context.state();
    InetSocketAddress bind = new InetSocketAddress(state.bindHost(), state.listenPort());
    try {
      return ControlServer.start(
              actors,
              bind,
              context.credentials(),
              nodeAuthorizer,
              routes,
              context.settings().control())
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      ControlPortBindException refused =
          new ControlPortBindException(state.listenAddress(), bind, e);
      throw new StartupException(String.valueOf(refused.getMessage()), refused);
    }
  }
}
