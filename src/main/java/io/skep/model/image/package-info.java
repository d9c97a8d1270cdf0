/** Images on a node, and the rule for which of them to remove when its disk is full. */
@NullMarked
package io.skep.model.image;

import org.jspecify.annotations.NullMarked;
