/** Replaces files atomically, changes directories, and reads the text files that people save. */
@NullMarked
package io.skep.files;

import org.jspecify.annotations.NullMarked;
