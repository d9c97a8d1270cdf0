/** Finds the subnets that a node's host and engine use, which overlay networks should avoid. */
@NullMarked
package io.skep.agent.routes;

import org.jspecify.annotations.NullMarked;
