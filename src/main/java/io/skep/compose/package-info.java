/** Converts the model that Docker's tools make of Compose files into the objects of a stack. */
@NullMarked
package io.skep.compose;

import org.jspecify.annotations.NullMarked;
