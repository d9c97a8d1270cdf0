/** Plans the changes that take back what happened in a span of the log. */
@NullMarked
package io.skep.audit.undo;

import org.jspecify.annotations.NullMarked;
