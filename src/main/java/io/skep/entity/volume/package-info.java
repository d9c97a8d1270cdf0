/** A cluster (CSI) volume: which tasks may use it, and to which nodes it is attached. */
@NullMarked
package io.skep.entity.volume;

import org.jspecify.annotations.NullMarked;
