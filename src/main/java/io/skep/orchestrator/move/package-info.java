/** Plans moves of local volumes from one node to another, and decides each step of a move. */
@NullMarked
package io.skep.orchestrator.move;

import org.jspecify.annotations.NullMarked;
