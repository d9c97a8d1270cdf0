/** The HTTP API, Docker's and Skep's own. This package holds the code that all routes share. */
@NullMarked
package io.skep.api;

import org.jspecify.annotations.NullMarked;
