/** Formatting of CLI output: tables, times, progress lines and escaping for terminals. */
@NullMarked
package io.skep.cli.output;

import org.jspecify.annotations.NullMarked;
