/** The DNS servers that resolve the names of services and tasks for containers. */
@NullMarked
package io.skep.agent.network.dns;

import org.jspecify.annotations.NullMarked;
