/** Lets a follower lead a swarm of its own once, so that a failover is quick. */
@NullMarked
package io.skep.daemon.rehearsal;

import org.jspecify.annotations.NullMarked;
