/** The view: the immutable, indexed state of the swarm, computed from the event log. */
@NullMarked
package io.skep.state;

import org.jspecify.annotations.NullMarked;
