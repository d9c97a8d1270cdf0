/** The files of the archive of old history: their names, and how they are written and verified. */
@NullMarked
package io.skep.audit.archive;

import org.jspecify.annotations.NullMarked;
