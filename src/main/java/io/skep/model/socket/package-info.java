/** Docker's socket on a host: its paths, and the containers as Docker clients see them there. */
@NullMarked
package io.skep.model.socket;

import org.jspecify.annotations.NullMarked;
