/** Describes the requests of clients for the log; see {@code docs/reference/history.md}. */
@NullMarked
package io.skep.api.record;

import org.jspecify.annotations.NullMarked;
