/** The training run for the start-up cache. */
@NullMarked
package io.skep.daemon.warmup;

import org.jspecify.annotations.NullMarked;
