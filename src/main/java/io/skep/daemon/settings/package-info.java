/**
 * The options and settings of the daemon, and the slips in a settings file: unknown keys, missing
 * units, bad ranges.
 */
@NullMarked
package io.skep.daemon.settings;

import org.jspecify.annotations.NullMarked;
