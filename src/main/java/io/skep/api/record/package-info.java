/** Describes the requests of clients for the log; see {@code docs/recorded.md}. */
@NullMarked
package io.skep.api.record;

import org.jspecify.annotations.NullMarked;
