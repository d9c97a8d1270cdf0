/**
 * Keeps containers from starting on a local volume that has lost its data or has a conflicting
 * writer, and compares the node's volumes with the leader's records.
 */
@NullMarked
package io.skep.agent.data;

import org.jspecify.annotations.NullMarked;
