/** Cluster (CSI) volumes: their specs, what drivers report about them, and how tasks mount them. */
@NullMarked
package io.skep.model.volume;

import org.jspecify.annotations.NullMarked;
