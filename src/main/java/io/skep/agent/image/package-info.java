/** Tracks this node's image pulls, removes old images, and copies images between nodes. */
@NullMarked
package io.skep.agent.image;

import org.jspecify.annotations.NullMarked;
