/** Reads a settings file, and finds the slips in it: unknown keys, missing units, bad ranges. */
@NullMarked
package io.skep.daemon.settings;

import org.jspecify.annotations.NullMarked;
