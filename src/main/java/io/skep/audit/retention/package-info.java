/** Archives or removes the events that exceed the configured age or size. */
@NullMarked
package io.skep.audit.retention;

import org.jspecify.annotations.NullMarked;
