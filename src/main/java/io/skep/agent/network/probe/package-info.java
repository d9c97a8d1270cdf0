/** This node's part of {@code skep net check}: test packets, and checks of firewalls. */
@NullMarked
package io.skep.agent.network.probe;

import org.jspecify.annotations.NullMarked;
