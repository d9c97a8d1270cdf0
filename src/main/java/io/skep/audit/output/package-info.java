/** Stores the last log lines of failed tasks on the managers, outside the event log. */
@NullMarked
package io.skep.audit.output;

import org.jspecify.annotations.NullMarked;
