/** Marks the types that are written in the JSON form of Docker's API. */
@NullMarked
package io.skep.model.json;

import org.jspecify.annotations.NullMarked;
