/** Computes weekly availability statistics of services from the event log. */
@NullMarked
package io.skep.audit.stats;

import org.jspecify.annotations.NullMarked;
