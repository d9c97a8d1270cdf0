/** The API routes for charts of CPU and memory usage. */
@NullMarked
package io.skep.api.usage;

import org.jspecify.annotations.NullMarked;
