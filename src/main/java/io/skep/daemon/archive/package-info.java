/** Serves a read-only API from an archive file of old events, without a running swarm. */
@NullMarked
package io.skep.daemon.archive;

import org.jspecify.annotations.NullMarked;
