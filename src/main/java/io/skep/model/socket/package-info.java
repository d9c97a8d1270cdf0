/** Docker's socket on a host: its paths, and which containers reach only the engine through it. */
@NullMarked
package io.skep.model.socket;

import org.jspecify.annotations.NullMarked;
