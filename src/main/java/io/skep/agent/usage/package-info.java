/** Keeps what the tasks of this node have used lately, in memory. */
@NullMarked
package io.skep.agent.usage;

import org.jspecify.annotations.NullMarked;
