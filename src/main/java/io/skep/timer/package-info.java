/** The timers of the actor systems, and a clock for waits. */
@NullMarked
package io.skep.timer;

import org.jspecify.annotations.NullMarked;
