/** The routes for the last output of failed tasks. */
@NullMarked
package io.skep.api.output;

import org.jspecify.annotations.NullMarked;
