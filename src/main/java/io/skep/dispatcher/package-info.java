/**
 * The managers' side of the sessions with agents: sends each node its tasks and network state,
 * stores the nodes' reports, and detects failed nodes.
 */
@NullMarked
package io.skep.dispatcher;

import org.jspecify.annotations.NullMarked;
