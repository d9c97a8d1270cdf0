/** Backups and restores of a swarm, and the moves and repairs of a stopped journal. */
@NullMarked
package io.skep.backup;

import org.jspecify.annotations.NullMarked;
