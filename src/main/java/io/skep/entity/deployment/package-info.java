/** A deployment: one change of a whole stack, which the leader carries out or rolls back. */
@NullMarked
package io.skep.entity.deployment;

import org.jspecify.annotations.NullMarked;
