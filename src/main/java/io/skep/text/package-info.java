/** Reads the text files that people write and save. */
@NullMarked
package io.skep.text;

import org.jspecify.annotations.NullMarked;
