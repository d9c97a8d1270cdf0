package io.skep.agent.netlink;

import java.util.List;

/** A route, routing rule or neighbour entry that can be added to and deleted from the kernel. */
public sealed interface TableEntry permits Neighbour, Route, RoutingRule {
  /** Returns the request that adds this entry, replacing any with the same {@link #key}. */
  NetlinkRequest addRequest();

  NetlinkRequest deleteRequest();

  /** The values by which the kernel identifies the entry. */
  List<?> key();
}
