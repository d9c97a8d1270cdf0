/** Runs other programs, with limits on their time and output. */
@NullMarked
package io.skep.external.process;

import org.jspecify.annotations.NullMarked;
