/** Returns memory to the host once the daemon is idle. */
@NullMarked
package io.skep.daemon.memory;

import org.jspecify.annotations.NullMarked;
