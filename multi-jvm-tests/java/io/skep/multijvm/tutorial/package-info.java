/** Runs the commands of {@code docs/tutorial.md}, and compares their output with the page. */
@NullMarked
package io.skep.multijvm.tutorial;

import org.jspecify.annotations.NullMarked;
