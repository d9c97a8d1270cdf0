/** Samples the CPU and memory usage of this node's tasks, and retains recent samples in memory. */
@NullMarked
package io.skep.agent.usage;

import org.jspecify.annotations.NullMarked;
