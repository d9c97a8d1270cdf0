/** A deployment: one change of a whole stack, which the leader carries out or takes back. */
@NullMarked
package io.skep.entity.deployment;

import org.jspecify.annotations.NullMarked;
