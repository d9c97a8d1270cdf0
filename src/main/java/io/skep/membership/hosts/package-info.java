/** Plans how hosts are set up as a swarm, and upgraded and rebooted one at a time. */
@NullMarked
package io.skep.membership.hosts;

import org.jspecify.annotations.NullMarked;
