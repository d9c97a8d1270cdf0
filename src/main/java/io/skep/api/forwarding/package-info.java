/** A follower's way to the leader: it forwards writes, and catches up before reads. */
@NullMarked
package io.skep.api.forwarding;

import org.jspecify.annotations.NullMarked;
