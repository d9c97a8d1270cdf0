package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.NameServer.Knowledge;
import io.skep.protocol.OverlayNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers this node's containers as long as it has overlay networks. Not thread-safe. */
final class ContainerNames implements Closeable {
  private final StandIn standIn = new StandIn();
  private final InnerResolvers inner = new InnerResolvers();
  private @Nullable NameServer server;

  /** Whether the stand-in of an earlier daemon has ended. */
  private boolean relieved;

  /**
   * Listens in new containers, before rules send their questions there. Returns the first process
   * of each container in which it listens.
   */
  Set<Long> prepare(
      Endpoints endpoints, List<OverlayNetwork> networks, List<NetworkedContainer> containers) {
    return inner.open(
        new NameTable(endpoints, networks.stream().map(OverlayNetwork::id).toList()), containers);
  }

  /**
   * Replaces what is answered.
   *
   * @param addresses where containers ask; nothing is answered if there are none
   * @throws IOException if another program has a port, or the host lacks an address
   */
  void answer(
      Set<String> addresses,
      Endpoints endpoints,
      List<OverlayNetwork> networks,
      List<NetworkedContainer> containers)
      throws IOException, InterruptedException {
    Knowledge knowledge = Knowledge.of(endpoints, networks, containers);
    inner.know(knowledge.names(), containers);
    if (addresses.isEmpty()) {
      if (server != null) {
        standIn.dismiss();
        close();
      }
      return;
    }
    NameServer running = server == null ? new NameServer() : server;
    server = running;
    running.know(knowledge);
    running.listen(addresses);
    if (!relieved) {
      StandIn.relieve();
      relieved = true;
    }
    standIn.prepare(() -> NameRecords.of(endpoints.state(), networks, containers, addresses));
  }

  /** Leaves nobody behind who answers in place of this daemon. */
  void leave() {
    standIn.dismiss();
  }

  @Override
  public void close() throws IOException {
    inner.close();
    if (server != null) {
      server.close();
      server = null;
    }
  }
}
