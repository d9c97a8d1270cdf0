/** Runs a command in a one-off task, and connects its client to it. */
@NullMarked
package io.skep.api.run;

import org.jspecify.annotations.NullMarked;
