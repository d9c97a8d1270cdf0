/** Tests of the control port over real sockets on loopback. */
@NullMarked
package io.skep.transport;

import org.jspecify.annotations.NullMarked;
