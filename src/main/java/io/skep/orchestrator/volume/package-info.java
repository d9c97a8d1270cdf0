/** Moves cluster volumes to the nodes of their tasks: the commands and the calls that are due. */
@NullMarked
package io.skep.orchestrator.volume;

import org.jspecify.annotations.NullMarked;
