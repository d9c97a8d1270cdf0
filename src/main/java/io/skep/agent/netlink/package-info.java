/** Reads and changes the kernel's links, addresses, routes, rules and neighbours by netlink. */
@NullMarked
package io.skep.agent.netlink;

import org.jspecify.annotations.NullMarked;
