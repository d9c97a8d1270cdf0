/** Takes images out of a Docker Engine and puts them in, with either of its image stores. */
@NullMarked
package io.skep.agent.docker.image;

import org.jspecify.annotations.NullMarked;
