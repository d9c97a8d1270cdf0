/** Rotates the root certificate, join tokens and unlock key in a swarm update. */
@NullMarked
package io.skep.ca.rotation;

import org.jspecify.annotations.NullMarked;
