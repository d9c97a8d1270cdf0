package io.skep.membership;

import io.skep.model.NodeId;
import java.util.Map;

/** Receives changes of the nodes' liveness. */
@FunctionalInterface
public interface GossipListener {
  /** Called when liveness has changed. Calls are ordered and never overlap; must not block. */
  void changed(Map<NodeId, Liveness> nodes);
}
