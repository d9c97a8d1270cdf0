package io.skep.daemon.swarm;

import io.skep.model.spec.node.NodeRole;
import io.skep.node.SwarmState;
import io.skep.transport.ControlClient;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the removal of this manager from the Raft group. Usually the node was demoted, and soon
 * gets a worker's certificate. But if it is promoted again before that, its certificate does not
 * change, and this class makes it join the group again.
 */
final class RaftGroupLeave implements AutoCloseable {
  private final ControlClient client;
  private volatile boolean closed;
  private volatile boolean wantedAgain;
  private @Nullable Thread asking;

  /** Creates a watcher that uses this node's credentials. */
  RaftGroupLeave(ControlClient client) {
    this.client = client;
  }

  /**
   * Starts to watch.
   *
   * @param again is called when this node has left the group but should be a manager
   */
  void watch(CompletionStage<Void> removed, Supplier<SwarmState> state, Runnable again) {
    var _ = removed.thenRun(() -> ask(state, again));
  }

  private synchronized void ask(Supplier<SwarmState> state, Runnable again) {
    if (!closed) {
      asking =
          new RaftGroupJoin(client)
              .awaitRole(
                  state,
                  NodeRole.MANAGER,
                  () -> {
                    wantedAgain = true;
                    again.run();
                  });
    }
  }

  /** Whether this node has left the group but should be a manager. */
  boolean isWantedAgain() {
    return wantedAgain;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (asking != null) {
      asking.interrupt();
    }
  }
}
