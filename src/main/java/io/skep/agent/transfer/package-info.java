/** A node's end of a transfer of images or volumes to or from another node. */
@NullMarked
package io.skep.agent.transfer;

import org.jspecify.annotations.NullMarked;
