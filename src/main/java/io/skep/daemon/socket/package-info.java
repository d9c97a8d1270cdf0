/** The API sockets that containers mount in place of Docker's socket. */
@NullMarked
package io.skep.daemon.socket;

import org.jspecify.annotations.NullMarked;
