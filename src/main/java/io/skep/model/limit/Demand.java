package io.skep.model.limit;

import java.util.Optional;

/** The load that one object, or all together, put on the managers. Memory is estimated bytes. */
public record Demand(long tasks, long memory, long subscriptions) {
  public static final Demand NONE = new Demand(0, 0, 0);

  /** The memory of any object besides its spec: its entries in the swarm state, and its actor. */
  private static final long OVERHEAD_BYTES = 2 << 10;

  /** A cap that exceeds all limits, but is low enough that sums do not overflow. */
  private static final long CAP = 1L << 52;

  /** Returns the demand of an object without tasks, whose spec and data take this much memory. */
  public static Demand ofObject(long memory) {
    return new Demand(0, OVERHEAD_BYTES + memory, 0);
  }

  /** Returns a service's demand. It keeps two specs, and each task has a copy in its events. */
  public static Demand ofService(Size spec, long tasks) {
    long specBytes = (long) Math.min(CAP, spec.heapBytes() * (tasks + 2.0));
    return new Demand(Math.min(CAP, tasks), OVERHEAD_BYTES + specBytes, 0);
  }

  public static Demand ofSubscription(Size spec) {
    return new Demand(0, OVERHEAD_BYTES + spec.heapBytes(), 1);
  }

  public Demand plus(Demand other) {
    return new Demand(
        tasks + other.tasks, memory + other.memory, subscriptions + other.subscriptions);
  }

  public Demand minus(Demand other) {
    return new Demand(
        tasks - other.tasks, memory - other.memory, subscriptions - other.subscriptions);
  }

  public Demand max(Demand other) {
    return new Demand(
        Math.max(tasks, other.tasks),
        Math.max(memory, other.memory),
        Math.max(subscriptions, other.subscriptions));
  }

  /** Checks a swarm's total demand; fails if a component has grown and exceeds its limit. */
  public Optional<Exceeded> checkGrowth(Limits limits, Demand before) {
    return limits
        .checkGrowth(Limit.TASKS, "tasks of all services", tasks, before::tasks)
        .or(
            () ->
                limits.checkGrowth(
                    Limit.SWARM_MEMORY,
                    "estimated bytes of all specs, each times its tasks",
                    memory,
                    before::memory))
        .or(
            () ->
                limits.checkGrowth(
                    Limit.SUBSCRIPTIONS, "subscriptions", subscriptions, before::subscriptions));
  }
}
