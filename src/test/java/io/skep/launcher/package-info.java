/** Tests of the shell script {@code skep} and its parts in {@code deploy}. */
@NullMarked
package io.skep.launcher;

import org.jspecify.annotations.NullMarked;
