/** Tables, times and progress, as commands print them. */
@NullMarked
package io.skep.cli.output;

import org.jspecify.annotations.NullMarked;
