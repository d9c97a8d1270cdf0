/** Cluster volumes: their specs, what a driver says of them, and how tasks mount them. */
@NullMarked
package io.skep.model.volume;

import org.jspecify.annotations.NullMarked;
