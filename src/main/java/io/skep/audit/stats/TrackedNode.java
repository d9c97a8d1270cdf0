package io.skep.audit.stats;

/** What the statistics need to know of a node. */
record TrackedNode(boolean isDown, boolean isDrained) {}
