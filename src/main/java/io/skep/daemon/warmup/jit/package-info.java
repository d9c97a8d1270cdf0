/** Warms up the JVM with temporary swarms and nodes, so that failovers and joins are fast. */
@NullMarked
package io.skep.daemon.warmup.jit;

import org.jspecify.annotations.NullMarked;
