/** The agent's files, from which it resumes its tasks after a restart of the daemon. */
@NullMarked
package io.skep.agent.store;

import org.jspecify.annotations.NullMarked;
