package io.skep.scheduler;

import java.util.List;

/** Accepts nodes where the host ports of the tasks are free. */
record HostPortFilter(List<HostModePort> ports) implements Filter {
  @Override
  public String name() {
    return "host ports";
  }

  @Override
  public boolean isRelevant() {
    return !ports.isEmpty();
  }

  @Override
  public boolean check(NodeInfo node) {
    return ports.stream().noneMatch(node::uses);
  }

  @Override
  public String explain(int nodes) {
    return Filter.onNodes("host-mode port already in use", nodes);
  }
}
