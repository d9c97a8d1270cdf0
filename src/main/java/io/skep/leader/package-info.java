/**
 * The control loops ("duties") that run only on the manager that Raft has elected as leader. {@link
 * io.skep.leader.Duties} lists them.
 */
@NullMarked
package io.skep.leader;

import org.jspecify.annotations.NullMarked;
