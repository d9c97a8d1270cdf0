/** The training run that records which classes go into the JVM's start-up cache. */
@NullMarked
package io.skep.daemon.warmup;

import org.jspecify.annotations.NullMarked;
