/** Runs other programs, with limits on their time and output, and cleans up at the exit. */
@NullMarked
package io.skep.external.process;

import org.jspecify.annotations.NullMarked;
