/** The timers of the actor systems. */
@NullMarked
package io.skep.timer;

import org.jspecify.annotations.NullMarked;
