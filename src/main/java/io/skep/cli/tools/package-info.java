/** Finds and runs Docker's command-line tools in the user's directory and environment. */
@NullMarked
package io.skep.cli.tools;

import org.jspecify.annotations.NullMarked;
