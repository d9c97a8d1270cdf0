/** Commands for join tokens and upgrades. */
@NullMarked
package io.skep.cli.swarm;

import org.jspecify.annotations.NullMarked;
