/** Local sockets that proxy to a Skep daemon, through {@code ssh} or by adding a user's token. */
@NullMarked
package io.skep.cli.tunnel;

import org.jspecify.annotations.NullMarked;
