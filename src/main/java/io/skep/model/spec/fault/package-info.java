/** Validation errors ("faults") in specs, with the same messages as Docker Swarm. */
@NullMarked
package io.skep.model.spec.fault;

import org.jspecify.annotations.NullMarked;
