/** A stack as its author declares it, before it is compared with the swarm. */
@NullMarked
package io.skep.model.stack;

import org.jspecify.annotations.NullMarked;
