/** Routes that say why a task waits, or why a network fails. */
@NullMarked
package io.skep.api.explain;

import org.jspecify.annotations.NullMarked;
