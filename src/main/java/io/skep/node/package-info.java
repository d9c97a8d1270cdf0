/** The files in a node's data directory: its keys, its addresses and its swarm membership. */
@NullMarked
package io.skep.node;

import org.jspecify.annotations.NullMarked;
