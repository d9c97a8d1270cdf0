/** Parses times, durations and sizes as people type them, and as Skep and Docker print them. */
@NullMarked
package io.skep.model.input;

import org.jspecify.annotations.NullMarked;
