package io.skep.dispatcher;

import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes have failed, in two stages: a node that sends nothing and cannot be reached
 * is <i>silent</i>, and after three heartbeat periods it is <i>down</i>. If only its Skep daemon is
 * gone, after a clean stop or a crash, its host answers probes and its containers keep running:
 * such a node is <i>away</i> for a grace period before it counts as down.
 *
 * <p>Heartbeats come every second; the "pace" is the factor by which a large swarm slows them. If
 * the {@code quiet} setting is present, an unreachable node skips the silent stage, and is down
 * after that much silence ({@code takeover} if it has not registered yet). Times are nanoseconds of
 * a monotonic clock. Not thread-safe; owned by one actor.
 */
final class FailureDetector {
  /** After this many missed heartbeats a node is down, whatever gossip says; as in Swarm. */
  private static final int MAX_MISSED_HEARTBEATS = 3;

  /** A longer gap between two checks means that this process was paused, not the nodes. */
  private static final long STALL_NANOS = Duration.ofMillis(1_500).toNanos();

  /** After this much silence the host of a node is probed. */
  private static final long PROBE_AFTER_NANOS = Duration.ofMillis(1_500).toNanos();

  /** The minimum silence before a node is down, for each step of the pace above 1. */
  private static final long SILENCE_PER_PACE_NANOS = Duration.ofMillis(3_500).toNanos();

  /** If more nodes are silent, as after a leader change, only those about to fail are probed. */
  private static final int MAX_PROBED_NODES = 100;

  /** The value of Docker's {@code --dispatcher-heartbeat} in a swarm that sets none. */
  static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

  private static final long PROBE_TIMEOUT_NANOS = Duration.ofMillis(500).toNanos();

  /** An agent's maximum delay between connection attempts, plus the time to register. */
  private static final long RECONNECT_NANOS = Duration.ofSeconds(6).toNanos();

  private static final double NANOS_PER_SECOND = 1e9;

  enum Stage {
    /** The host may have failed. The node's tasks get no connections, but are not replaced yet. */
    SILENT,
    /** Only the daemon is gone, and it may come back to its tasks. */
    AWAY,
    /** The node's tasks are replaced. */
    DOWN
  }

  record Transition(NodeId node, Stage stage, String reason) {}

  /** The state of a node whose daemon is gone while its host may still be up. */
  private static final class Absence {
    final long since;
    final String reason;

    /** When the host last answered a probe; null if it never did. */
    @Nullable Long answeredAt;

    Absence(long since, String reason, @Nullable Long answeredAt) {
      this.since = since;
      this.reason = reason;
      this.answeredAt = answeredAt;
    }
  }

  /** A node that is expected to send heartbeats. */
  private static final class Watched {
    long heardAt;
    boolean unregistered;

    /** Whether the node was up under the previous leader and has not registered here yet. */
    boolean inherited;

    /** When a flapping node came back, while it must stay up to become ready; else null. */
    @Nullable Long heldSince;

    boolean reportedSilent;

    /** When the host last failed a probe while the node was silent; else null. */
    @Nullable Long cutOffAt;

    /** Set only while the daemon is gone. */
    @Nullable Absence absence;

    Watched(long heardAt, boolean unregistered) {
      this.heardAt = heardAt;
      this.unregistered = unregistered;
    }
  }

  private final FailureDetectorSettings settings;
  private final Map<NodeId, Watched> watched = new HashMap<>();
  private final FlapHistory recentFailures;
  private final NodeDownLimiter downLimiter;

  /** The nodes that were away at the last check, or were about to fail. */
  private final Set<NodeId> failing = new HashSet<>();

  private long lastCheckAt;
  private Frame.Pace pace = Frame.Pace.NORMAL;

  /** When an inherited node last registered with this leader. */
  private long lastRegisteredAt;

  FailureDetector(FailureDetectorSettings settings, long now) {
    this.settings = settings;
    this.recentFailures = new FlapHistory(settings);
    this.downLimiter =
        new NodeDownLimiter(
            settings.gossipTimeout() == null ? settings.slowInterval() : Duration.ZERO, now);
    this.lastCheckAt = now;
    this.lastRegisteredAt = now;
  }

  /** Starts to watch a node that has no session yet, and gives it time to register. */
  void expect(NodeId node, long now) {
    watched.put(node, new Watched(now, true));
  }

  /**
   * Like {@link #expect}, for a node of the previous leader. Thousands of nodes cannot register at
   * once, so unless the node is unreachable, its silence counts from the latest such registration.
   */
  void expectInherited(NodeId node, long now) {
    Watched state = new Watched(now, true);
    state.inherited = true;
    watched.put(node, state);
  }

  void setHeartbeatPace(Frame.Pace next) {
    pace = next;
  }

  void recordMessage(NodeId node, long now) {
    Watched state = watched.computeIfAbsent(node, key -> new Watched(now, false));
    state.heardAt = now;
    state.unregistered = false;
    if (state.inherited) {
      state.inherited = false;
      lastRegisteredAt = now;
    }
    state.absence = null;
    state.reportedSilent = false;
    state.cutOffAt = null;
    downLimiter.forget(node);
  }

  /** Records that the node's daemon is about to stop, and will come back to its tasks. */
  void recordStopping(NodeId node, long now) {
    Watched state = watched.computeIfAbsent(node, key -> new Watched(now, false));
    state.absence = new Absence(now, "its daemon was stopped", null);
  }

  /** Returns the nodes that have been silent for long enough that their hosts need a probe. */
  Set<NodeId> nodesToProbe(long now) {
    Set<NodeId> silent = new HashSet<>();
    watched.forEach(
        (node, state) -> {
          if (state.absence != null
              || now - state.heardAt >= PROBE_AFTER_NANOS + extraIntervalNanos()) {
            silent.add(node);
          }
        });
    if (silent.size() > MAX_PROBED_NODES) {
      silent.retainAll(failing);
    }
    return silent;
  }

  /** Returns the time until any node can need a probe or change its stage; may be negative. */
  Duration timeUntilNextCheck(long now) {
    long minNanos = Long.MAX_VALUE;
    for (Watched state : watched.values()) {
      minNanos =
          Math.min(
              minNanos,
              state.absence != null
                  ? 0
                  : state.heardAt + PROBE_AFTER_NANOS + extraIntervalNanos() - now);
    }
    return Duration.ofNanos(minNanos);
  }

  /** How much longer than normal the interval between heartbeats is. */
  private long extraIntervalNanos() {
    return TimeUnit.SECONDS.toNanos(pace.factor() - 1L);
  }

  void forget(NodeId node) {
    downLimiter.forget(node);
    watched.remove(node);
  }

  /**
   * Returns how much longer a node that came back must stay up before it is ready; zero if it is
   * ready now. The time grows with each failure, so that a flapping node does not attract tasks
   * each time it comes back.
   */
  Duration remainingHold(NodeId node, long now) {
    Watched state = watched.get(node);
    int times = recentFailureCount(node, now);
    if (state == null || times < 2) {
      return Duration.ZERO;
    }
    if (state.heldSince == null) {
      state.heldSince = now;
    }
    long left = recentFailures.backoff(times).toNanos() - (now - state.heldSince);
    return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
  }

  void endHold(NodeId node) {
    Watched state = watched.get(node);
    if (state != null) {
      state.heldSince = null;
    }
  }

  int recentFailureCount(NodeId node, long now) {
    return recentFailures.count(node, now);
  }

  /**
   * Checks all nodes, given the swarm's heartbeat period, and returns the stage changes since the
   * last check. A node that is down is watched again once it sends a message.
   */
  List<Transition> check(long now, LifeSigns signs, Duration period) {
    discountStall(now);
    failing.clear();
    List<Transition> transitions = new ArrayList<>();
    Map<NodeId, Transition> timedOut = new HashMap<>();
    int silentCount = 0;
    for (Map.Entry<NodeId, Watched> each : watched.entrySet()) {
      NodeId node = each.getKey();
      Watched state = each.getValue();
      boolean unreachable = signs.unreachable().contains(node);
      if (state.absence != null
          || seemsGone(node, state, signs, now + PROBE_AFTER_NANOS)
          || downReason(state, now + PROBE_AFTER_NANOS, unreachable, period) != null) {
        failing.add(node);
      }
      Transition transition =
          state.absence != null
              ? checkAway(node, state, state.absence, signs, now, period)
              : checkNotAway(node, state, signs, now, period);
      if (transition != null && transition.stage() == Stage.DOWN) {
        timedOut.put(node, transition);
      } else if (transition != null) {
        transitions.add(transition);
      }
      silentCount +=
          state.reportedSilent || state.absence != null || timedOut.containsKey(node) ? 1 : 0;
    }
    // While most nodes are silent, only a batch goes down per interval; the rest wait as silent.
    for (NodeId node :
        downLimiter.admit(List.copyOf(timedOut.keySet()), silentCount, watched.size(), now)) {
      watched.remove(node);
      recentFailures.add(node, now);
      transitions.add(Objects.requireNonNull(timedOut.remove(node)));
    }
    for (NodeId deferred : timedOut.keySet()) {
      Watched state = Objects.requireNonNull(watched.get(deferred));
      if (!state.reportedSilent && state.absence == null) {
        transitions.add(markSilent(deferred, state));
      }
    }
    return transitions;
  }

  private static Transition markSilent(NodeId node, Watched state) {
    state.reportedSilent = true;
    return new Transition(node, Stage.SILENT, NodeStatus.SILENT);
  }

  private @Nullable Transition checkNotAway(
      NodeId node, Watched state, LifeSigns signs, long now, Duration period) {
    String reason = downReason(state, now, signs.unreachable().contains(node), period);
    if (state.reportedSilent) {
      if (!signs.hostAnswers().test(node)) {
        state.cutOffAt = now;
      } else if (state.cutOffAt != null && now - state.cutOffAt < RECONNECT_NANOS) {
        return null; // The outage is over, and the agent is about to reconnect.
      }
      return reason == null ? null : new Transition(node, Stage.DOWN, reason);
    }
    if (reason == null && !seemsGone(node, state, signs, now)) {
      return null;
    }
    if (signs.onlyDaemonGone().test(node)) {
      state.absence = new Absence(now, "its daemon does not answer, its host does", now);
      return new Transition(node, Stage.AWAY, state.absence.reason);
    }
    return reason == null ? markSilent(node, state) : new Transition(node, Stage.DOWN, reason);
  }

  /**
   * Whether a node has missed heartbeats, and gossip or a probe confirms the failure. In a large
   * swarm not all nodes are probed, so a missing probe answer does not count there.
   */
  private boolean seemsGone(NodeId node, Watched state, LifeSigns signs, long now) {
    if (settings.gossipTimeout() != null) {
      return false;
    }
    boolean unreachable = signs.unreachable().contains(node);
    if (state.unregistered) { // The leader election took part of its timeout.
      return unreachable
          && now - state.heardAt
              >= Math.max(
                      PROBE_AFTER_NANOS + PROBE_TIMEOUT_NANOS,
                      silentTimeout() - PROBE_TIMEOUT_NANOS)
                  + extraIntervalNanos();
    }
    return now - state.heardAt >= silentTimeout()
        && (unreachable || (extraIntervalNanos() == 0 && !signs.hostAnswers().test(node)));
  }

  /** The silence after which a node becomes silent or away. */
  private long silentTimeout() {
    return Math.max(settings.silenceTimeout().toNanos(), PROBE_AFTER_NANOS + PROBE_TIMEOUT_NANOS)
        + extraIntervalNanos();
  }

  /** The silence after which a node is down. Has a floor: agents ignore very short periods. */
  private long downTimeout(Duration period) {
    return Math.max(
        period.toNanos() * MAX_MISSED_HEARTBEATS,
        Math.max(
            PROBE_AFTER_NANOS + 2 * PROBE_TIMEOUT_NANOS,
            SILENCE_PER_PACE_NANOS * (pace.factor() - 1)));
  }

  private long unreachableDownTimeout(Duration period) {
    return Math.max(
            period.toNanos() * MAX_MISSED_HEARTBEATS, PROBE_AFTER_NANOS + 2 * PROBE_TIMEOUT_NANOS)
        + extraIntervalNanos();
  }

  /** Checks a node whose daemon is gone. It fails sooner if its host stops answering as well. */
  private @Nullable Transition checkAway(
      NodeId node, Watched state, Absence absence, LifeSigns signs, long now, Duration period) {
    Duration quiet = settings.gossipTimeout();
    long grace = settings.restartGrace().toNanos();
    if (quiet == null && period.compareTo(DEFAULT_PERIOD) > 0) {
      grace = Math.max(grace, downTimeout(period));
    }
    if (now - absence.since >= grace) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(grace);
      return new Transition(
          node, Stage.DOWN, absence.reason + "; not back within " + seconds + " s");
    }
    // If the host never answered, only seeing it rebooted proves that probes can reach it.
    if (signs.onlyDaemonGone().test(node)
        || (absence.answeredAt == null && signs.rebooted().test(node))) {
      absence.answeredAt = now;
      return null;
    }
    Long answeredAt = absence.answeredAt;
    if (answeredAt == null) {
      return null;
    }
    if (now - answeredAt >= (quiet == null ? downTimeout(period) : quiet.toNanos())) {
      return new Transition(
          node, Stage.DOWN, absence.reason + ", and now its host does not answer");
    }
    return quiet == null && !state.reportedSilent && now - answeredAt >= silentTimeout()
        ? markSilent(node, state)
        : null;
  }

  /** Discounts the time for which this process was paused and could not receive heartbeats. */
  private void discountStall(long now) {
    long paused = now - lastCheckAt;
    lastCheckAt = now;
    if (paused > STALL_NANOS) {
      for (Watched state : watched.values()) {
        state.heardAt = Math.min(now, state.heardAt + paused);
        if (state.absence != null && state.absence.answeredAt != null) {
          state.absence.answeredAt = Math.min(now, state.absence.answeredAt + paused);
        }
      }
    }
  }

  /** Returns why the node counts as down at the given time; null if it does not. */
  private @Nullable String downReason(
      Watched state, long now, boolean unreachable, Duration period) {
    long silentNanos = now - state.heardAt;
    Duration quiet = settings.gossipTimeout();
    if (quiet != null && unreachable) {
      Duration allowed =
          state.unregistered
              ? pace.scale(settings.takeoverTimeout())
              : quiet.plusNanos(extraIntervalNanos());
      if (silentNanos >= allowed.toNanos()) {
        return "unreachable by gossip and silent for " + seconds(silentNanos);
      }
    }
    long counted =
        state.inherited && !unreachable
            ? Math.min(silentNanos, now - lastRegisteredAt)
            : silentNanos;
    // If gossip or a probe confirms the failure, one missed slow heartbeat is enough.
    long timeout =
        unreachable && !state.unregistered
            ? Math.min(downTimeout(period), unreachableDownTimeout(period))
            : downTimeout(period);
    return counted >= Math.max(timeout, state.unregistered ? RECONNECT_NANOS : 0)
        ? "heartbeat failure: silent for " + seconds(silentNanos)
        : null;
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / NANOS_PER_SECOND);
  }
}
