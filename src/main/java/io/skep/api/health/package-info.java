/** Routes about the daemon itself: its health, its metrics and the description of its API. */
@NullMarked
package io.skep.api.health;

import org.jspecify.annotations.NullMarked;
