/** The scheduler of the Pekko actor systems, and a monotonic clock. */
@NullMarked
package io.skep.timer;

import org.jspecify.annotations.NullMarked;
