/** The command {@code skep run}. */
@NullMarked
package io.skep.cli.run;

import org.jspecify.annotations.NullMarked;
