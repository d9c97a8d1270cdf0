/** Plans the commands and driver calls that bring cluster volumes to the nodes of their tasks. */
@NullMarked
package io.skep.orchestrator.volume;

import org.jspecify.annotations.NullMarked;
