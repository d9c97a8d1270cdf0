package io.skep.transport;

import io.skep.model.NodeId;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A peer's connection to this node's control port. It is closed when the peer is removed. */
final class PeerConnection {

  private final AtomicReference<@Nullable NodeId> node = new AtomicReference<>();
  private final Registry registry;
  private final ControlSocket socket;
  private volatile @Nullable Continuation continuation;

  PeerConnection(Registry registry, ControlSocket socket) {
    this.registry = registry;
    this.socket = socket;
  }

  ControlSocket socket() {
    return socket;
  }

  String remoteAddress() {
    return socket.remoteAddress();
  }

  static final class Registry {
    private final ConcurrentMap<NodeId, Set<PeerConnection>> byNode = new ConcurrentHashMap<>();

    void closeAll(NodeId node) {
      Set<PeerConnection> all = byNode.get(node);
      if (all != null) {
        all.forEach(connection -> connection.socket.close());
      }
    }

    int count(NodeId node) {
      return byNode.getOrDefault(node, Set.of()).size();
    }

    private void add(NodeId node, PeerConnection connection) {
      byNode.compute(
          node,
          (id, existing) -> {
            Set<PeerConnection> all = existing == null ? ConcurrentHashMap.newKeySet() : existing;
            all.add(connection);
            return all;
          });
    }

    private void remove(NodeId node, PeerConnection connection) {
      byNode.computeIfPresent(
          node,
          (id, all) -> {
            all.remove(connection);
            return all.isEmpty() ? null : all;
          });
    }
  }

  /** Assigns the connection to a node, once its first request has been authenticated. */
  void register(NodeId peer) {
    if (node.compareAndSet(null, peer)) {
      registry.add(peer, this);
    }
  }

  /** Takes over the connection after its last request, for example to run a session. */
  @FunctionalInterface
  interface Continuation {
    /** Returns when the connection may be closed. */
    void run(ControlSocket socket) throws IOException;
  }

  /** Sets the code that takes over the connection after the response to the current request. */
  void continueWith(Continuation next) {
    continuation = next;
  }

  Optional<Continuation> continuation() {
    return Optional.ofNullable(continuation);
  }

  /** Called when the connection has ended. */
  void unregister() {
    NodeId peer = node.get();
    if (peer != null) {
      registry.remove(peer, this);
    }
  }
}
