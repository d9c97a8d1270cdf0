/** Presents stacks to Docker Compose as projects, and stops Compose from changing them. */
@NullMarked
package io.skep.api.compose;

import org.jspecify.annotations.NullMarked;
