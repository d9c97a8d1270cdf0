/** Schedules, autoscaling, image tracking and rebalancing, as planners without side effects. */
@NullMarked
package io.skep.automation;

import org.jspecify.annotations.NullMarked;
