/** Asks a host which of its tasks still run, while its node has no session with a leader. */
@NullMarked
package io.skep.protocol.probe;

import org.jspecify.annotations.NullMarked;
