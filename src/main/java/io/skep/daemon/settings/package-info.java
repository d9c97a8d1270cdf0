/** The daemon's options and settings, and their validation: unknown keys, units and ranges. */
@NullMarked
package io.skep.daemon.settings;

import org.jspecify.annotations.NullMarked;
