/** File utilities: atomic replacement, directory operations, text decoding and age encryption. */
@NullMarked
package io.skep.external.files;

import org.jspecify.annotations.NullMarked;
