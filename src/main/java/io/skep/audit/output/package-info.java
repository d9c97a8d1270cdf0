/** The last output of failed tasks, which managers keep beside the log; see decision 0036. */
@NullMarked
package io.skep.audit.output;

import org.jspecify.annotations.NullMarked;
