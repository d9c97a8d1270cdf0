package io.skep.audit.stats;

/** The state of a node, as far as service statistics depend on it. */
record TrackedNode(boolean isDown, boolean isDrained) {}
