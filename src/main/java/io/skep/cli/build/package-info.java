/** Builds the images of a stack for {@code skep deploy --build}. */
@NullMarked
package io.skep.cli.build;

import org.jspecify.annotations.NullMarked;
