/** The API routes for networks: those of the swarm, and those of the local Docker Engine. */
@NullMarked
package io.skep.api.network;

import org.jspecify.annotations.NullMarked;
