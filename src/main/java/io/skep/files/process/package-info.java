/** Runs other programs, with limits on their time and output. */
@NullMarked
package io.skep.files.process;

import org.jspecify.annotations.NullMarked;
