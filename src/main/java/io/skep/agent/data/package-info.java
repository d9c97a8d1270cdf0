/** A node's gate before containers start with local volumes, and its checks of their records. */
@NullMarked
package io.skep.agent.data;

import org.jspecify.annotations.NullMarked;
