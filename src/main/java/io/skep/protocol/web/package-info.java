/** Calls to HTTP servers outside the swarm, all with the JDK's client. */
@NullMarked
package io.skep.protocol.web;

import org.jspecify.annotations.NullMarked;
