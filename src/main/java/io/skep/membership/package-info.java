/** Detects by gossip which nodes are alive. Decisions based on that are made elsewhere. */
@NullMarked
package io.skep.membership;

import org.jspecify.annotations.NullMarked;
