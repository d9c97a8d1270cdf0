/** Exports services as a Compose file. Works on JSON, so that it can report every lost field. */
@NullMarked
package io.skep.migration.compose;

import org.jspecify.annotations.NullMarked;
