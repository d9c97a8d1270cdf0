/** Forwards a follower's writes to the leader, and makes its reads wait until it has caught up. */
@NullMarked
package io.skep.api.forwarding;

import org.jspecify.annotations.NullMarked;
