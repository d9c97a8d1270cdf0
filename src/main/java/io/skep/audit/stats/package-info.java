/** How well services ran, by week, computed from the events of the log. */
@NullMarked
package io.skep.audit.stats;

import org.jspecify.annotations.NullMarked;
