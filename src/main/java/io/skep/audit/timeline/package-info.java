/** Extracts a timeline of user actions and failures from the event log. */
@NullMarked
package io.skep.audit.timeline;

import org.jspecify.annotations.NullMarked;
