/** The name under which service files for Skep 0.1.0 start the daemon. */
@NullMarked
package io.skep.app;

import org.jspecify.annotations.NullMarked;
