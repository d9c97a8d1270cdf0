/** Serves the web dashboard, whose static files are resources of this package. */
@NullMarked
package io.skep.api.ui;

import org.jspecify.annotations.NullMarked;
