/** Delivers commands to their entities, and replies once the view reflects the outcome. */
@NullMarked
package io.skep.command;

import org.jspecify.annotations.NullMarked;
