/** Reads, writes and verifies the archive: encrypted files with the log's oldest events. */
@NullMarked
package io.skep.audit.archive;

import org.jspecify.annotations.NullMarked;
