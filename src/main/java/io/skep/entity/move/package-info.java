/** The move entity: transfers local volumes, and the replicas that use them, to other nodes. */
@NullMarked
package io.skep.entity.move;

import org.jspecify.annotations.NullMarked;
