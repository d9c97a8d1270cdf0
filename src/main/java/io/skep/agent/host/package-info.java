/** The agent's settings, and what it uses of its host besides the Docker Engine. */
@NullMarked
package io.skep.agent.host;

import org.jspecify.annotations.NullMarked;
