/** Tries Skep's package on an emulated Debian 13, and compares it with Docker Swarm there. */
@NullMarked
package io.skep.multijvm.host;

import org.jspecify.annotations.NullMarked;
