/** A move: takes local volumes from one node to others, and the slots that use them. */
@NullMarked
package io.skep.entity.move;

import org.jspecify.annotations.NullMarked;
