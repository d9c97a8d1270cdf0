/**
 * Reads and changes the kernel's links, addresses, routes, rules and neighbours over netlink.
 * Constants have the names of the headers in {@code /usr/include/linux}.
 */
@NullMarked
package io.skep.agent.netlink;

import org.jspecify.annotations.NullMarked;
