/** Serves the API from a piece of the archive, without a swarm. */
@NullMarked
package io.skep.daemon.archive;

import org.jspecify.annotations.NullMarked;
