/** The health checks of a running node or manager, as shown by {@code skep health}. */
@NullMarked
package io.skep.diagnosis.health;

import org.jspecify.annotations.NullMarked;
