/** Sets up the kernel to carry overlay networks, virtual IPs and the routing mesh. */
@NullMarked
package io.skep.agent.network.datapath;

import org.jspecify.annotations.NullMarked;
