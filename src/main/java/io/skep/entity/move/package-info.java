/** A move: transfers local volumes, and the service slots that use them, to other nodes. */
@NullMarked
package io.skep.entity.move;

import org.jspecify.annotations.NullMarked;
