/** Cluster (CSI) volumes on a node: finding drivers, mounting, and gating the start of tasks. */
@NullMarked
package io.skep.agent.volume;

import org.jspecify.annotations.NullMarked;
