/** Checks that replaying the event log reproduces a manager's in-memory state. */
@NullMarked
package io.skep.audit.replay;

import org.jspecify.annotations.NullMarked;
