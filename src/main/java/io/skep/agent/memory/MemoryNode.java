package io.skep.agent.memory;

import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.model.spec.node.Resources;
import java.util.List;

/** The node description that every simulated, in-memory container engine returns. */
final class MemoryNode {
  static final NodeDescription DESCRIPTION =
      new NodeDescription(
          "memory",
          new Platform("x86_64", "linux"),
          new Resources(2_000_000_000L, 1L << 32, null),
          new EngineDescription("0", null, List.of()),
          null);

  private MemoryNode() {}
}
