package io.skep.agent.network.probe;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sockets for probes between nodes; {@code clients} has one TCP socket for each node number.
 * All are opened together, because they belong to the network namespace of the opening thread.
 */
record ProbeSockets(
    DatagramChannel datagrams, ServerSocketChannel server, Map<Integer, SocketChannel> clients)
    implements Closeable {
  /** Always free, because the sockets are in a private namespace. */
  static final int PORT = 4789;

  static ProbeSockets open(Collection<Integer> nodes) throws IOException {
    DatagramChannel datagrams = DatagramChannel.open(StandardProtocolFamily.INET);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.INET);
    Map<Integer, SocketChannel> clients = new TreeMap<>();
    ProbeSockets all = new ProbeSockets(datagrams, server, clients);
    try {
      datagrams.bind(new InetSocketAddress(PORT));
      server.bind(new InetSocketAddress(PORT), nodes.size());
      for (int node : nodes) {
        clients.put(node, SocketChannel.open(StandardProtocolFamily.INET));
      }
      return all;
    } catch (IOException e) {
      all.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    datagrams.close();
    server.close();
    for (SocketChannel client : clients.values()) {
      client.close();
    }
  }
}
