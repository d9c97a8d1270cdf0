/** Images on a node, and the rule for which of them may leave a full disk. */
@NullMarked
package io.skep.model.image;

import org.jspecify.annotations.NullMarked;
