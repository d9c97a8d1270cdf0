package io.skep.model.limit;

import java.util.Optional;

/**
 * What an object asks of the managers, or all objects together.
 *
 * @param memory an estimate in bytes
 */
public record Demand(long tasks, long memory, long subscriptions) {
  /** That of an object that does not exist. */
  public static final Demand NONE = new Demand(0, 0, 0);

  /** What any object takes besides its spec: its entries in the view, and its entity. */
  private static final long PER_OBJECT = 2 << 10;

  /** Above all limits, and low enough for sums. */
  private static final long ENDLESS = 1L << 52;

  /** That of an object without tasks, whose spec and data take this much memory. */
  public static Demand ofObject(long memory) {
    return new Demand(0, PER_OBJECT + memory, 0);
  }

  /** That of a service. It keeps two specs, and each task carries one in its events. */
  public static Demand ofService(Size spec, long tasks) {
    long all = (long) Math.min(ENDLESS, spec.memory() * (tasks + 2.0));
    return new Demand(Math.min(ENDLESS, tasks), PER_OBJECT + all, 0);
  }

  /** That of a subscription. */
  public static Demand ofSubscription(Size spec) {
    return new Demand(0, PER_OBJECT + spec.memory(), 1);
  }

  public Demand plus(Demand other) {
    return new Demand(
        tasks + other.tasks, memory + other.memory, subscriptions + other.subscriptions);
  }

  public Demand minus(Demand other) {
    return new Demand(
        tasks - other.tasks, memory - other.memory, subscriptions - other.subscriptions);
  }

  /** The larger of each figure. */
  public Demand max(Demand other) {
    return new Demand(
        Math.max(tasks, other.tasks),
        Math.max(memory, other.memory),
        Math.max(subscriptions, other.subscriptions));
  }

  /** Refuses this as the total of a swarm, if a figure has grown and is above its limit. */
  public Optional<Exceeded> check(Limits limits, Demand before) {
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
