package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import java.util.Optional;

/**
 * Keeps the node's description on disk. A daemon that starts while its engine does not answer
 * registers with it, or the node would count as down although its containers serve. Not
 * thread-safe; used by the agent only.
 */
final class LastDescription {
  private final EngineCalls calls;
  private final TaskStore store;
  private Optional<NodeDescription> unused = Optional.empty();

  LastDescription(EngineCalls calls, TaskStore store) {
    this.calls = calls;
    this.store = store;
  }

  /** Sets what was read from the store. */
  void begin(TaskStore.Contents contents) {
    unused = contents.description().map(stored -> stored.withRelease(Release.CURRENT));
  }

  /** Stores a description from the engine, and returns it. */
  NodeDescription keep(NodeDescription description) {
    unused = Optional.empty();
    var _ = calls.free(() -> store.write(description));
    return description;
  }

  /** Returns the stored description once, unless the engine has given one since the start. */
  Optional<NodeDescription> take() {
    Optional<NodeDescription> taken = unused;
    unused = Optional.empty();
    return taken;
  }
}
