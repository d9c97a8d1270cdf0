/** The managers' group on Apache Ratis: its start, its members and their changes. */
@NullMarked
package io.skep.raft.group;

import org.jspecify.annotations.NullMarked;
