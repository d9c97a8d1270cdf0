package io.skep.agent.netlink;

import java.util.List;

/** A route, a routing rule or a neighbour. */
public sealed interface TableEntry permits Neighbour, Route, RoutingRule {
  /** Adds it, in place of any entry with the same {@link #key}. */
  NetlinkRequest addition();

  NetlinkRequest deletion();

  /** What the kernel finds it by. */
  List<?> key();
}
