/** The records of local volumes, and the rules by which a node compares its disk with them. */
@NullMarked
package io.skep.model.data;

import org.jspecify.annotations.NullMarked;
