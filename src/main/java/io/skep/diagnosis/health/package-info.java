/** Rules that tell when a manager is unhealthy although it runs. */
@NullMarked
package io.skep.diagnosis.health;

import org.jspecify.annotations.NullMarked;
