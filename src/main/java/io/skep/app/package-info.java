/** The legacy entry point, which service files written for Skep 0.1.0 still name. */
@NullMarked
package io.skep.app;

import org.jspecify.annotations.NullMarked;
