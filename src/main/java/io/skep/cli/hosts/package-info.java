/** The commands that work on a swarm's hosts over SSH: setup, upgrade and reboot. */
@NullMarked
package io.skep.cli.hosts;

import org.jspecify.annotations.NullMarked;
