/** Backs up and restores a swarm; migrates and repairs the journal of a stopped one. */
@NullMarked
package io.skep.backup;

import org.jspecify.annotations.NullMarked;
