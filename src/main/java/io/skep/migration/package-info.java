/** Plans the copy of a Docker Swarm into Skep. The command line makes the calls. */
@NullMarked
package io.skep.migration;

import org.jspecify.annotations.NullMarked;
