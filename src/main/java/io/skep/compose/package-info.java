/**
 * Converts the model of a Compose or stack file (the normalized JSON that Docker's tools print for
 * it) into the services, networks, secrets, configs and volumes of a stack.
 */
@NullMarked
package io.skep.compose;

import org.jspecify.annotations.NullMarked;
