/**
 * Local sockets that lead to a daemon: through the user's {@code ssh}, or with the user's token.
 */
@NullMarked
package io.skep.cli.tunnel;

import org.jspecify.annotations.NullMarked;
