/** Asks a host over UDP which of its tasks still run, while it is not connected to a leader. */
@NullMarked
package io.skep.protocol.probe;

import org.jspecify.annotations.NullMarked;
