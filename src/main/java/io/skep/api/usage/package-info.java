/** The routes for charts of processor and memory. */
@NullMarked
package io.skep.api.usage;

import org.jspecify.annotations.NullMarked;
