/** Schedules, autoscaling, image tracking and rebalancing, as pure plans. */
@NullMarked
package io.skep.automation;

import org.jspecify.annotations.NullMarked;
