/**
 * What routes need from the swarm, and the gate that admits a request only where it can be
 * answered.
 */
@NullMarked
package io.skep.api.gate;

import org.jspecify.annotations.NullMarked;
