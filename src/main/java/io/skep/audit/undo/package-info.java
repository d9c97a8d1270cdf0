/** Plans the changes that revert a range of events in the log. */
@NullMarked
package io.skep.audit.undo;

import org.jspecify.annotations.NullMarked;
