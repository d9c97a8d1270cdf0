/** Asks the containers of a swarm for every kind of name, to compare Skep with Docker Swarm. */
@NullMarked
package io.skep.multijvm.names;

import org.jspecify.annotations.NullMarked;
