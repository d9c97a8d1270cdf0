package io.skep.daemon.swarm;

import io.skep.ca.control.ControlClient;
import io.skep.node.OwnAddress;
import io.skep.node.SwarmState;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The advertised address of a running node: checks it, and reports a new one to the managers. */
final class NodeAddress implements AutoCloseable {
  private final OwnAddress own;
  private final Supplier<SwarmState> state;
  private @Nullable Thread report;

  NodeAddress(Path folder, Supplier<SwarmState> state) {
    this.own = new OwnAddress(folder);
    this.state = state;
  }

  /** Starts to report the address, if the managers do not know it yet. */
  void begin(ControlClient client) {
    own.note(state.get());
    if (own.isToBeTold()) {
      report = new RaftGroupJoin(client).tellAddress(state, own::told);
    }
  }

  /** Why other nodes cannot reach this one, with a remedy; empty if the address is in order. */
  Optional<String> trouble() {
    return own.trouble(state.get());
  }

  @Override
  public void close() {
    if (report != null) {
      report.interrupt();
    }
  }
}
