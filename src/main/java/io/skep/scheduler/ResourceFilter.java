package io.skep.scheduler;

/** Accepts nodes with enough free resources for the reservations of the tasks. */
record ResourceFilter(Reservation reservation) implements Filter {
  @Override
  public String name() {
    return "resources";
  }

  @Override
  public boolean isRelevant() {
    return !reservation.isEmpty();
  }

  @Override
  public boolean check(NodeInfo node) {
    return node.nanoCpusFree() >= reservation.nanoCpus()
        && node.memoryFree() >= reservation.memoryBytes()
        && node.genericResources().has(reservation.generic());
  }

  @Override
  public String explain(int nodes) {
    return Filter.onNodes("insufficient resources", nodes);
  }
}
