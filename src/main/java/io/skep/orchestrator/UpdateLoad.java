package io.skep.orchestrator;

/**
 * The counters by which a rolling update limits its parallelism, summed over some slots (replicas).
 *
 * @param busy tasks of the update that do not run yet, or have run for less than the update delay
 * @param unplaced tasks of the update that find no node, in slots where nothing runs
 * @param lost how many fewer of the slots are running than before the update
 * @param affected slots that the update changes
 */
record UpdateLoad(long busy, long unplaced, long lost, long affected) {
  static final UpdateLoad NONE = new UpdateLoad(0, 0, 0, 0);

  UpdateLoad plus(UpdateLoad other) {
    return new UpdateLoad(
        busy + other.busy, unplaced + other.unplaced, lost + other.lost, affected + other.affected);
  }

  UpdateLoad minus(UpdateLoad other) {
    return new UpdateLoad(
        busy - other.busy, unplaced - other.unplaced, lost - other.lost, affected - other.affected);
  }

  /**
   * Returns how much of the parallelism is in use. Unplaced tasks count only as far as the update
   * has reduced the number of running tasks, so that it does not wait for slots that had no running
   * task before either.
   */
  long inProgress() {
    return busy + Math.min(unplaced, Math.max(0, lost));
  }
}
