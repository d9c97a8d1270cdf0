/** A cluster volume: which tasks may use it, and to which nodes its driver has attached it. */
@NullMarked
package io.skep.entity.volume;

import org.jspecify.annotations.NullMarked;
