package io.skep.daemon.settings;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The allowed values of a setting, inclusive, in milliseconds, bytes or as a count. The keys are
 * documented in {@code reference.conf}; those not listed here are checked where they are read.
 */
record Range(long min, long max) {
  /** The longest delay, because timers count ticks in 32 bits and overflow a little later. */
  private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

  private static final Set<String> POSITIVE_DURATIONS =
      Set.of(
          "command.timeout",
          "entity.idle",
          "agent.heartbeat",
          "agent.resend",
          "agent.describe",
          "agent.sweep",
          "agent.retry-first",
          "agent.retry-most",
          "agent.call",
          "agent.pull",
          "control.request-timeout",
          "control.idle-timeout",
          "renewal.policy-interval",
          "renewal.retry-first",
          "renewal.retry-most",
          "gossip.heartbeat",
          "gossip.patience",
          "session.beat",
          "session.silence",
          "session.manager-silence",
          "session.retry-first",
          "session.retry-most",
          "secret-drivers.timeout",
          "cassandra.tail.age",
          "autoscale.interval");

  private static final Set<String> NON_NEGATIVE_DURATIONS =
      Set.of(
          "stop-timeout",
          "leader-wait",
          "agent.engine-grace",
          "agent.registry-wait",
          "gossip.pause",
          "gossip.forget",
          "nodes.silent",
          "nodes.slow-interval",
          "nodes.quiet",
          "nodes.takeover",
          "nodes.flap-window",
          "nodes.hold-first",
          "nodes.hold-most",
          "nodes.restart-grace");

  private static final Set<String> POSITIVE_COUNTS =
      Set.of(
          "entity.maximum-waiting",
          "agent.batch",
          "agent.calls",
          "agent.long-calls",
          "control.max-connections",
          "session.admitted",
          "checkpoints.distance");

  private static final Range POSITIVE = new Range(1, Long.MAX_VALUE);
  private static final Range NOT_NEGATIVE = new Range(0, Long.MAX_VALUE);
  private static final Range COUNT = new Range(0, Integer.MAX_VALUE);

  private static final Map<String, Range> OTHERS =
      Map.ofEntries(
          Map.entry("practice-writes", COUNT),
          Map.entry("api.key-memory", NOT_NEGATIVE),
          Map.entry("control.connect-timeout", new Range(1, Duration.ofDays(1).toMillis())),
          Map.entry("control.max-body", POSITIVE),
          Map.entry("cassandra.tail.size", POSITIVE),
          Map.entry("checkpoints.bytes", NOT_NEGATIVE),
          Map.entry("checkpoints.rest", COUNT),
          Map.entry("image-cleanup.interval", new Range(1000, YEAR_MILLIS)),
          Map.entry("last-output.age", new Range(1000, 10 * YEAR_MILLIS)),
          Map.entry("node-login.timeout", new Range(1000, Duration.ofMinutes(5).toMillis())),
          Map.entry("retention.age", POSITIVE),
          Map.entry("retention.size", POSITIVE),
          Map.entry("retention.refused-age", POSITIVE),
          Map.entry("retention.refused-count", COUNT),
          Map.entry("raft-journal.election-timeout", new Range(10, Duration.ofHours(1).toMillis())),
          Map.entry("raft-journal.entry-bytes", new Range(1, Integer.MAX_VALUE)),
          Map.entry("raft-journal.waiting-bytes", POSITIVE),
          Map.entry("raft-journal.checkpoint-bytes", POSITIVE),
          Map.entry("raft-journal.min-free-bytes", NOT_NEGATIVE));

  /** The range of a key such as {@code skep.agent.batch}. */
  static Optional<Range> of(String key) {
    String name = key.substring(key.indexOf('.') + 1);
    if (POSITIVE_DURATIONS.contains(name)) {
      return Optional.of(new Range(1, YEAR_MILLIS));
    }
    if (NON_NEGATIVE_DURATIONS.contains(name)) {
      return Optional.of(new Range(0, YEAR_MILLIS));
    }
    return POSITIVE_COUNTS.contains(name)
        ? Optional.of(new Range(1, Integer.MAX_VALUE))
        : Optional.ofNullable(OTHERS.get(name));
  }
}
