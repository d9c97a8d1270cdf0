/** Exports and imports a Docker Engine's images, with the classic or containerd image store. */
@NullMarked
package io.skep.agent.docker.image;

import org.jspecify.annotations.NullMarked;
