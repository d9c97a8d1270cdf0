package io.skep.entity.cluster;

import io.skep.model.Sealed;
import org.jspecify.annotations.Nullable;

/** How an update of the swarm changes the root CA. */
public sealed interface RootChange {
  /** Starts a rotation to this root, or retargets the rotation in progress. */
  record Rotate(RootRotation rotation) implements RootChange {}

  /** Keeps the root and cancels any rotation. The key is null if only an external CA has it. */
  record Keep(@Nullable Sealed caKey) implements RootChange {}
}
