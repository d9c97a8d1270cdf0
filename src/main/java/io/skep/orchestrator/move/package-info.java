/** Plans the migration ("move") of local volumes to other nodes, and decides each of its steps. */
@NullMarked
package io.skep.orchestrator.move;

import org.jspecify.annotations.NullMarked;
