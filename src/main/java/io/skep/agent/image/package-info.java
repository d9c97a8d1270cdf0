/** Remembers which images this node has pulled, and removes old ones from a full disk. */
@NullMarked
package io.skep.agent.image;

import org.jspecify.annotations.NullMarked;
