/** Checks that a replay of the log gives the view that a manager has. */
@NullMarked
package io.skep.audit.replay;

import org.jspecify.annotations.NullMarked;
