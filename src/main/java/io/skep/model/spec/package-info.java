/** The specs of services, tasks, networks and secrets, in the format of the Docker Engine API. */
@NullMarked
package io.skep.model.spec;

import org.jspecify.annotations.NullMarked;
