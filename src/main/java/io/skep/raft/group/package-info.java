/** Runs the managers' Raft group on Apache Ratis: startup, member status and membership changes. */
@NullMarked
package io.skep.raft.group;

import org.jspecify.annotations.NullMarked;
