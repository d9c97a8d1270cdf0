/** Records what nodes report about local volumes, and plans the recovery from a loss of data. */
@NullMarked
package io.skep.orchestrator.data;

import org.jspecify.annotations.NullMarked;
