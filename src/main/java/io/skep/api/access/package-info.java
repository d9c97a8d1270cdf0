/** Decides on every request of a client: who sends it, and whether they may. */
@NullMarked
package io.skep.api.access;

import org.jspecify.annotations.NullMarked;
