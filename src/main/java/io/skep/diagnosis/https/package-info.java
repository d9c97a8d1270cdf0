/** Finds out which certificate the swarm serves for a domain. */
@NullMarked
package io.skep.diagnosis.https;

import org.jspecify.annotations.NullMarked;
