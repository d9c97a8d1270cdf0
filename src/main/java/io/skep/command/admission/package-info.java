/** Admission rules: pure checks of a command against the other objects of the swarm. */
@NullMarked
package io.skep.command.admission;

import org.jspecify.annotations.NullMarked;
