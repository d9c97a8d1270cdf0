/** Cluster (CSI) volumes on a node: finding drivers, and mounting volumes before tasks start. */
@NullMarked
package io.skep.agent.volume;

import org.jspecify.annotations.NullMarked;
