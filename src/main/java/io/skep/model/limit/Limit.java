package io.skep.model.limit;

import java.util.Locale;

/** A size, count, depth or rate that clients cannot exceed. Each has a configuration setting. */
public enum Limit {
  REQUEST_BYTES(Unit.BYTES, 8 << 20, 1 << 30),
  JSON_DEPTH(Unit.COUNT, 100, 1_000),
  JSON_VALUES(Unit.COUNT, 250_000),
  REQUEST_MEMORY(Unit.BYTES, 0, Long.MAX_VALUE), // Of all requests and responses in progress.
  CONNECTIONS(Unit.COUNT, 8_192),
  CLIENT_CONNECTIONS(Unit.COUNT, 2_048),
  CLIENT_STREAMS(Unit.COUNT, 1_024),
  CLIENT_WRITES(Unit.COUNT, 10_000), // Per client and second.
  SPEC_BYTES(Unit.BYTES, 2 << 20, 1 << 30),
  REPLICAS(Unit.COUNT, 100_000),
  COMPLETIONS(Unit.COUNT, 100_000), // Of a job.
  PORTS(Unit.COUNT, 16_384),
  TASKS(Unit.COUNT, 0),
  ENDED_TASKS(Unit.COUNT, 0), // Retained as history.
  SWARM_MEMORY(Unit.BYTES, 0, 1L << 50), // Of all specs, secrets and configs.
  SUBSCRIPTIONS(Unit.COUNT, 1_000), // To the swarm's events.
  PAGE_EVENTS(Unit.COUNT, 1_000), // Events in one page of a response.
  WAITING_QUESTIONS(Unit.COUNT, 256), // Queued expensive reads, such as dry runs.
  PLAN_TIME(Unit.SECONDS, 30), // To compute a dry run.
  WHAT_IF_EVENTS(Unit.COUNT, 200_000), // skep what-if replays history with other nodes or specs.
  WHAT_IF_NODES(Unit.COUNT, 1_000),
  WHAT_IF_TIME(Unit.SECONDS, 600);

  enum Unit {
    COUNT,
    BYTES,
    SECONDS
  }

  final Unit unit;

  /** 0 if the default is derived from the heap size. */
  final long defaultValue;

  final long maxValue;

  Limit(Unit unit, long defaultValue) {
    this(unit, defaultValue, 1_000_000_000);
  }

  Limit(Unit unit, long defaultValue, long maxValue) {
    this.unit = unit;
    this.defaultValue = defaultValue;
    this.maxValue = maxValue;
  }

  public String setting() {
    return "skep.limits." + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
