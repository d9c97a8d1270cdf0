/** Calls to HTTP servers outside the swarm, all with the JDK's client. */
@NullMarked
package io.skep.external.http;

import org.jspecify.annotations.NullMarked;
