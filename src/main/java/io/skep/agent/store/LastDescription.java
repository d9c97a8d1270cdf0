package io.skep.agent.store;

import io.skep.agent.engine.EngineCalls;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import java.util.Optional;

/**
 * Keeps the node's description on disk. A Skep daemon that starts while its Docker Engine does not
 * respond registers with the stored description, because otherwise the node would count as down
 * although its containers still run. Not thread-safe; used by the agent only.
 */
public final class LastDescription {
  private final EngineCalls calls;
  private final TaskStore store;
  private Optional<NodeDescription> fallback = Optional.empty();

  public LastDescription(EngineCalls calls, TaskStore store) {
    this.calls = calls;
    this.store = store;
  }

  public void restore(TaskStore.Contents contents) {
    fallback = contents.description().map(stored -> stored.withRelease(Release.CURRENT));
  }

  public NodeDescription save(NodeDescription description) {
    fallback = Optional.empty();
    var _ = calls.runWithoutTimeout(() -> store.write(description));
    return description;
  }

  /** Returns the stored description at most once; empty if the engine has supplied a newer one. */
  public Optional<NodeDescription> takeStored() {
    Optional<NodeDescription> result = fallback;
    fallback = Optional.empty();
    return result;
  }
}
