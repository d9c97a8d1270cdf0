/** Connections to a daemon through the user's {@code ssh} command. */
@NullMarked
package io.skep.cli.ssh;

import org.jspecify.annotations.NullMarked;
