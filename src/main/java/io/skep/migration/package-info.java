/** Plans the import or migration of a Docker Swarm into Skep. The CLI makes the API calls. */
@NullMarked
package io.skep.migration;

import org.jspecify.annotations.NullMarked;
