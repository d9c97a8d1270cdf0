/** Commands that read, export and undo the history. */
@NullMarked
package io.skep.cli.audit;

import org.jspecify.annotations.NullMarked;
