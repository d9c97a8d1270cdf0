/** The blocking steps that prepare, create, start and stop the container of a task. */
@NullMarked
package io.skep.agent.container;

import org.jspecify.annotations.NullMarked;
