/** The swarm's records of local volumes, and the rules by which a node checks its disk. */
@NullMarked
package io.skep.model.data;

import org.jspecify.annotations.NullMarked;
