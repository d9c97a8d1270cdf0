/** Shows stacks to Docker Compose as its projects, and keeps it from changing them. */
@NullMarked
package io.skep.api.compose;

import org.jspecify.annotations.NullMarked;
