/** The routes that plan, start, show and cancel moves of local volumes between nodes. */
@NullMarked
package io.skep.api.move;

import org.jspecify.annotations.NullMarked;
