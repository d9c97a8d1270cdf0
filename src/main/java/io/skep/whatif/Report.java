package io.skep.whatif;

import java.time.Instant;
import java.util.List;

/**
 * The result of a what-if analysis, which replays the swarm's history with hypothetical changes.
 * {@code was} values are from a replay without the changes, {@code would} values from one with
 * them. Given no changes, {@code was} is the recorded history and {@code would} its replay.
 * Durations are in seconds.
 *
 * @param events how many events were recorded
 * @param fidelity how well the replay without changes matches the recorded history
 * @param waits tasks whose wait for a node would have differed, or would still last at the end
 * @param shortages services that would have had too few running tasks for a longer or shorter time
 * @param omitted how many differences were left out because there are too many
 */
public record Report(
    Instant from,
    Instant to,
    long events,
    Fidelity fidelity,
    Totals was,
    Totals would,
    List<Moved> moved,
    List<Waiting> waits,
    List<Shortage> shortages,
    List<Load> nodes,
    long omitted) {

  /** How many placements the scheduler made, and how many chose the same node in the replay. */
  public record Fidelity(long placements, long same) {}

  /**
   * Totals over the whole period; {@code nodes} and {@code waiting} (tasks) are counted at its end.
   *
   * @param placements how many tasks the scheduler chose a node for
   * @param waited how long tasks waited for a node, added up
   * @param shortage how long services had too few running tasks, added up
   */
  public record Totals(long nodes, long placements, double waited, long waiting, double shortage) {}

  /** A task that would have been on another node, and for how long. */
  public record Moved(String task, String was, String would, double seconds) {}

  /**
   * How long the tasks of a slot (replica) waited for a node, with the scheduler's reason. {@code
   * open} is whether a task would still have been waiting at the end.
   */
  public record Waiting(String task, double was, double would, String reason, boolean open) {}

  /** How long a service had too few running tasks, and how many would be missing at worst. */
  public record Shortage(String service, double was, double would, long missing) {}

  /** A node's capacity and its peak reservations. */
  public record Load(
      String node,
      long nanoCpus,
      long memoryBytes,
      long nanoCpusWas,
      long nanoCpusWould,
      long memoryBytesWas,
      long memoryBytesWould) {}
}
