/** Plans which local volumes move where, and what a move does next. */
@NullMarked
package io.skep.orchestrator.move;

import org.jspecify.annotations.NullMarked;
