/** The sockets of the API that containers mount. */
@NullMarked
package io.skep.daemon.socket;

import org.jspecify.annotations.NullMarked;
