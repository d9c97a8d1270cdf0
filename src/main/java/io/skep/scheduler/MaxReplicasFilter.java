package io.skep.scheduler;

import io.skep.model.ServiceId;

/** Accepts nodes with fewer tasks of the service than its limit; 0 means no limit. */
record MaxReplicasFilter(ServiceId service, long limit) implements Filter {
  @Override
  public String name() {
    return "max replicas";
  }

  @Override
  public boolean isRelevant() {
    return limit > 0;
  }

  @Override
  public boolean check(NodeInfo node) {
    return node.activeTasksOf(service) < limit;
  }

  @Override
  public String explain(int nodes) {
    return "max replicas per node limit exceed";
  }
}
