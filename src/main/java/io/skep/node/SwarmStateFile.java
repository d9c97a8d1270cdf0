package io.skep.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds this node's swarm membership ({@link SwarmState}) in memory and writes changes to disk. */
public final class SwarmStateFile {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmStateFile.class);

  private final Path folder;
  private volatile SwarmState current;
  private volatile List<String> latestManagers = List.of();
  private boolean closed;

  public SwarmStateFile(SwarmState state, Path folder) {
    this.current = state;
    this.folder = folder;
  }

  public SwarmState current() {
    return current;
  }

  /** Stores the managers' addresses, on a separate thread because the write may block. */
  public void storeManagers(List<String> managers) {
    latestManagers =
        managers; // each thread writes the latest value, so their order does not matter
    Thread.ofVirtual().start(() -> changeOrWarn(state -> state.withKnownManagers(latestManagers)));
  }

  /** Writes the state for the first time, which makes the node a member of the swarm. */
  public synchronized void write() throws IOException {
    current.write(folder);
  }

  /**
   * Changes the state. Before {@link #write} the change stays in memory, because an incomplete
   * swarm must not be found after a crash.
   */
  public synchronized void change(UnaryOperator<SwarmState> change) throws IOException {
    SwarmState next = change.apply(current);
    if (closed || next.equals(current)) {
      return;
    }
    if (SwarmState.existsIn(folder)) {
      next.write(folder);
    }
    current = next;
  }

  public void changeOrWarn(UnaryOperator<SwarmState> change) {
    try {
      change(change);
    } catch (IOException e) {
      LOG.warn("could not store the state of this node", e);
    }
  }

  /** Ignores all later changes, since the directory may be used by the next swarm. */
  public synchronized void close() {
    closed = true;
  }
}
