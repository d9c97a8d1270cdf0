/** Cluster volumes on a node: finding its drivers, mounting, and letting tasks start. */
@NullMarked
package io.skep.agent.volume;

import org.jspecify.annotations.NullMarked;
