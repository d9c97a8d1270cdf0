/** The actors that take each task through its states, and that watch the Docker Engine. */
@NullMarked
package io.skep.agent.task;

import org.jspecify.annotations.NullMarked;
