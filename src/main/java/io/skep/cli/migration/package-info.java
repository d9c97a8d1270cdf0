/** Commands that bring objects from Docker Swarm, and write stack files. */
@NullMarked
package io.skep.cli.migration;

import org.jspecify.annotations.NullMarked;
