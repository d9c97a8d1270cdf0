/** Translates services to a Compose file. It works on JSON, to name every field that it loses. */
@NullMarked
package io.skep.migration.compose;

import org.jspecify.annotations.NullMarked;
