/** Commands that migrate or import a Docker Swarm into Skep, and that export Compose files. */
@NullMarked
package io.skep.cli.migration;

import org.jspecify.annotations.NullMarked;
