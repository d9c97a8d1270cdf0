/** Local sockets that proxy to a daemon, through {@code ssh} or by adding the user's token. */
@NullMarked
package io.skep.cli.tunnel;

import org.jspecify.annotations.NullMarked;
