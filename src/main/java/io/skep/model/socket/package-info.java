/** The paths of Docker's socket on a host, and how containers appear to its clients. */
@NullMarked
package io.skep.model.socket;

import org.jspecify.annotations.NullMarked;
