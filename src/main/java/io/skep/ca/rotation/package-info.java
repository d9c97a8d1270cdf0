/** What an update of the swarm does to its root certificate, join tokens and unlock key. */
@NullMarked
package io.skep.ca.rotation;

import org.jspecify.annotations.NullMarked;
