/** The API route that streams a backup of the swarm to the client. */
@NullMarked
package io.skep.api.backup;

import org.jspecify.annotations.NullMarked;
