/** Finds out what is wrong with a node or a network, and says what to do about it. */
@NullMarked
package io.skep.diagnosis;

import org.jspecify.annotations.NullMarked;
