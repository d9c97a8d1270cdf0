/** What the leader gives to all of its duties. */
@NullMarked
package io.skep.leader.term;

import org.jspecify.annotations.NullMarked;
