/** The events that update the swarm's records of node-local volumes. */
@NullMarked
package io.skep.entity.data;

import org.jspecify.annotations.NullMarked;
