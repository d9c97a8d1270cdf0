/** Gives the memory that the daemon needed only while it was busy back to the host. */
@NullMarked
package io.skep.daemon.memory;

import org.jspecify.annotations.NullMarked;
