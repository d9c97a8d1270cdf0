/** The rules by which hosts become a swarm, and are upgraded and rebooted in turn. */
@NullMarked
package io.skep.membership.hosts;

import org.jspecify.annotations.NullMarked;
