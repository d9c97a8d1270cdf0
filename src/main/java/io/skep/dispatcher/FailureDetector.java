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
 * is <i>silent</i>, and after three heartbeat periods it is <i>down</i>. If only its daemon is
 * gone, after a clean stop or a crash, its host answers probes and its containers keep running:
 * such a node is <i>away</i> for a grace period before it counts as down.
 *
 * <p>The "pace" is the factor by which a large swarm slows its heartbeats. If the {@code quiet}
 * setting is present, an unreachable node skips the silent stage. Times are nanoseconds of a
 * monotonic clock. Not thread-safe; owned by one actor.
 */
final class FailureDetector {
  /** After this many missed heartbeats a node is down, whatever gossip says; as in Swarm. */
  private static final int GRACE = 3;

  /** A longer gap between two checks means that this process was paused, not the nodes. */
  private static final long STALL = Duration.ofMillis(1_500).toNanos();

  /** After this much silence the host of a node is probed. */
  private static final long SILENT = Duration.ofMillis(1_500).toNanos();

  /** The minimum silence before a node is down, for each step of the pace above 1. */
  private static final long SLOWED = Duration.ofMillis(3_500).toNanos();

  /** If more nodes are silent, as after a leader change, only those about to fail are probed. */
  private static final int MANY_SILENT = 100;

  /** The heartbeat period of a swarm that sets none. */
  static final Duration DEFAULT_PERIOD = Duration.ofSeconds(5);

  private static final long PROBE = Duration.ofMillis(500).toNanos();

  /** An agent's maximum delay between connection attempts, plus the time to register. */
  private static final long RECONNECT = Duration.ofSeconds(6).toNanos();

  private static final double SECOND = 1e9;

  /** The stage of failure that a node has reached. */
  enum Step {
    /** The host may have failed. The node's tasks get no connections, but are not replaced yet. */
    SILENT,
    /** Only the daemon is gone, and it may come back to its tasks. */
    AWAY,
    /** The node's tasks are replaced. */
    DOWN
  }

  /** A node's change to a stage of failure, with the reason. */
  record Fall(NodeId node, Step step, String why) {}

  /** The state of a node whose daemon is gone while its host may still be up. */
  private static final class Absence {
    final long since;
    final String why;

    /** When the host last answered a probe; null if it never did. */
    @Nullable Long answered;

    Absence(long since, String why, @Nullable Long answered) {
      this.since = since;
      this.why = why;
      this.answered = answered;
    }
  }

  /** A node that is expected to send heartbeats. */
  private static final class Watched {
    long heard;
    boolean isNew;

    /** Whether the node was up under the previous leader and has not registered here yet. */
    boolean inherited;

    /** When a flapping node came back, while it must stay up to become ready; else null. */
    @Nullable Long heldSince;

    /** Whether the node was reported as silent. */
    boolean silent;

    /** When the host last failed a probe while the node was silent; else null. */
    @Nullable Long cutOff;

    /** Set only while the daemon is gone. */
    @Nullable Absence absence;

    Watched(long heard, boolean isNew) {
      this.heard = heard;
      this.isNew = isNew;
    }
  }

  private final FailureDetectorSettings settings;
  private final Map<NodeId, Watched> watched = new HashMap<>();
  private final RecentFalls falls;
  private final MassSilence massSilence;

  /** The nodes that were away at the last check, or were about to fail. */
  private final Set<NodeId> failing = new HashSet<>();

  private long looked;
  private Frame.Pace pace = Frame.Pace.NORMAL;

  /** When the latest of the previous leader's nodes registered with this leader. */
  private long arrived;

  FailureDetector(FailureDetectorSettings settings, long now) {
    this.settings = settings;
    this.falls = new RecentFalls(settings);
    this.massSilence =
        new MassSilence(settings.quiet() == null ? settings.slowInterval() : Duration.ZERO, now);
    this.looked = now;
    this.arrived = now;
  }

  /** Starts to watch a node that has no session yet, and gives it time to register. */
  void expect(NodeId node, long now) {
    watched.put(node, new Watched(now, true));
  }

  /**
   * Like {@link #expect}, for a node of the previous leader. Thousands of nodes cannot register at
   * once, so silence alone counts only from the latest such registration.
   */
  void inherit(NodeId node, long now) {
    Watched one = new Watched(now, true);
    one.inherited = true;
    watched.put(node, one);
  }

  void pace(Frame.Pace next) {
    pace = next;
  }

  /** Records a message from the node's agent. */
  void heard(NodeId node, long now) {
    Watched one = watched.computeIfAbsent(node, key -> new Watched(now, false));
    one.heard = now;
    one.isNew = false;
    if (one.inherited) {
      one.inherited = false;
      arrived = now;
    }
    one.absence = null;
    one.silent = false;
    one.cutOff = null;
    massSilence.forget(node);
  }

  /** Records that the node's daemon is about to stop, and will come back to its tasks. */
  void stopping(NodeId node, long now) {
    Watched one = watched.computeIfAbsent(node, key -> new Watched(now, false));
    one.absence = new Absence(now, "its daemon was stopped", null);
  }

  /** Returns the nodes that have been silent for long enough that their hosts need a probe. */
  Set<NodeId> silent(long now) {
    Set<NodeId> silent = new HashSet<>();
    watched.forEach(
        (node, one) -> {
          if (one.absence != null || now - one.heard >= SILENT + added()) {
            silent.add(node);
          }
        });
    if (silent.size() > MANY_SILENT) {
      silent.retainAll(failing);
    }
    return silent;
  }

  /** Returns the time until any node can need a probe or change its stage; may be negative. */
  Duration calm(long now) {
    long least = Long.MAX_VALUE;
    for (Watched one : watched.values()) {
      least = Math.min(least, one.absence != null ? 0 : one.heard + SILENT + added() - now);
    }
    return Duration.ofNanos(least);
  }

  /** How much longer than normal the interval between heartbeats is. */
  private long added() {
    return TimeUnit.SECONDS.toNanos(pace.factor() - 1L);
  }

  /** Stops watching a node that left the swarm or was removed. */
  void forget(NodeId node) {
    massSilence.forget(node);
    watched.remove(node);
  }

  /**
   * Returns how much longer a node that came back must stay up before it is ready; zero if it is
   * ready now. The time grows with each failure, so that a flapping node does not attract tasks
   * each time it comes back.
   */
  Duration hold(NodeId node, long now) {
    Watched one = watched.get(node);
    int times = timesFallen(node, now);
    if (one == null || times < 2) {
      return Duration.ZERO;
    }
    if (one.heldSince == null) {
      one.heldSince = now;
    }
    long left = falls.hold(times).toNanos() - (now - one.heldSince);
    return left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
  }

  /** Ends the hold time: the node is ready again. */
  void release(NodeId node) {
    Watched one = watched.get(node);
    if (one != null) {
      one.heldSince = null;
    }
  }

  /** Returns how often the node was down within the flap window. */
  int timesFallen(NodeId node, long now) {
    return falls.count(node, now);
  }

  /**
   * Checks all nodes.
   *
   * @param period the heartbeat period of this swarm
   * @return the stage changes since the last check; a node that is down is watched again once it
   *     sends a message
   */
  List<Fall> look(long now, LifeSigns signs, Duration period) {
    pardonStall(now);
    failing.clear();
    List<Fall> steps = new ArrayList<>();
    Map<NodeId, Fall> due = new HashMap<>();
    int silent = 0;
    for (Map.Entry<NodeId, Watched> each : watched.entrySet()) {
      NodeId node = each.getKey();
      Watched one = each.getValue();
      boolean unreachable = signs.unreachable().contains(node);
      if (one.absence != null
          || seemsGone(node, one, signs, now + SILENT)
          || verdict(one, now + SILENT, unreachable, period) != null) {
        failing.add(node);
      }
      Fall fall =
          one.absence != null
              ? whileAway(node, one, one.absence, signs, now, period)
              : whileHere(node, one, signs, now, period);
      if (fall != null && fall.step() == Step.DOWN) {
        due.put(node, fall);
      } else if (fall != null) {
        steps.add(fall);
      }
      silent += one.silent || one.absence != null || due.containsKey(node) ? 1 : 0;
    }
    for (NodeId node : massSilence.admit(List.copyOf(due.keySet()), silent, watched.size(), now)) {
      watched.remove(node);
      falls.add(node, now);
      steps.add(Objects.requireNonNull(due.remove(node)));
    }
    for (NodeId spared : due.keySet()) {
      Watched one = Objects.requireNonNull(watched.get(spared));
      if (!one.silent && one.absence == null) {
        steps.add(silence(spared, one));
      }
    }
    return steps;
  }

  private static Fall silence(NodeId node, Watched one) {
    one.silent = true;
    return new Fall(node, Step.SILENT, NodeStatus.SILENT);
  }

  private @Nullable Fall whileHere(
      NodeId node, Watched one, LifeSigns signs, long now, Duration period) {
    String why = verdict(one, now, signs.unreachable().contains(node), period);
    if (one.silent) {
      if (!signs.hostAnswers().test(node)) {
        one.cutOff = now;
      } else if (one.cutOff != null && now - one.cutOff < RECONNECT) {
        return null; // The outage is over, and the agent is about to reconnect.
      }
      return why == null ? null : new Fall(node, Step.DOWN, why);
    }
    if (why == null && !seemsGone(node, one, signs, now)) {
      return null;
    }
    if (signs.onlyDaemonGone().test(node)) {
      one.absence = new Absence(now, "its daemon does not answer, its host does", now);
      return new Fall(node, Step.AWAY, one.absence.why);
    }
    return why == null ? silence(node, one) : new Fall(node, Step.DOWN, why);
  }

  /**
   * Whether a node has missed heartbeats, and gossip or a probe confirms the failure. In a large
   * swarm not all nodes are probed, so a missing probe answer does not count there.
   */
  private boolean seemsGone(NodeId node, Watched one, LifeSigns signs, long now) {
    if (settings.quiet() != null) {
      return false;
    }
    boolean unreachable = signs.unreachable().contains(node);
    if (one.isNew) { // The election used up part of its timeout.
      return unreachable
          && now - one.heard >= Math.max(SILENT + PROBE, patience() - PROBE) + added();
    }
    return now - one.heard >= patience()
        && (unreachable || (added() == 0 && !signs.hostAnswers().test(node)));
  }

  /** The silence after which a node becomes silent or away. */
  private long patience() {
    return Math.max(settings.silent().toNanos(), SILENT + PROBE) + added();
  }

  /** The silence after which a node is down. Has a floor: agents ignore very short periods. */
  private long limit(Duration period) {
    return Math.max(
        period.toNanos() * GRACE, Math.max(SILENT + 2 * PROBE, SLOWED * (pace.factor() - 1)));
  }

  private long limitIfUnreachable(Duration period) {
    return Math.max(period.toNanos() * GRACE, SILENT + 2 * PROBE) + added();
  }

  /**
   * Checks a node whose daemon is gone. If its host stops answering as well, it has crashed, was
   * shut down or is cut off.
   */
  private @Nullable Fall whileAway(
      NodeId node, Watched one, Absence absence, LifeSigns signs, long now, Duration period) {
    Duration quiet = settings.quiet();
    long grace = settings.restartGrace().toNanos();
    if (quiet == null && period.compareTo(DEFAULT_PERIOD) > 0) {
      grace = Math.max(grace, limit(period));
    }
    if (now - absence.since >= grace) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(grace);
      return new Fall(node, Step.DOWN, absence.why + "; not back within " + seconds + " s");
    }
    // If the host went down before the first probe, only its reboot proves that probes work.
    if (signs.onlyDaemonGone().test(node)
        || (absence.answered == null && signs.rebooted().test(node))) {
      absence.answered = now;
      return null;
    }
    Long answered = absence.answered;
    if (answered == null) {
      return null;
    }
    if (now - answered >= (quiet == null ? limit(period) : quiet.toNanos())) {
      return new Fall(node, Step.DOWN, absence.why + ", and now its host does not answer");
    }
    return quiet == null && !one.silent && now - answered >= patience() ? silence(node, one) : null;
  }

  /** Discounts the time for which this process was paused and could not receive heartbeats. */
  private void pardonStall(long now) {
    long paused = now - looked;
    looked = now;
    if (paused > STALL) {
      for (Watched one : watched.values()) {
        one.heard = Math.min(now, one.heard + paused);
        if (one.absence != null && one.absence.answered != null) {
          one.absence.answered = Math.min(now, one.absence.answered + paused);
        }
      }
    }
  }

  /** Returns why the node counts as down at the given time; null if it does not. */
  private @Nullable String verdict(Watched one, long now, boolean unreachable, Duration period) {
    long silent = now - one.heard;
    Duration quiet = settings.quiet();
    if (quiet != null && unreachable) {
      Duration allowed = one.isNew ? pace.times(settings.takeover()) : quiet.plusNanos(added());
      if (silent >= allowed.toNanos()) {
        return "unreachable by gossip and silent for " + seconds(silent);
      }
    }
    long counted = one.inherited && !unreachable ? Math.min(silent, now - arrived) : silent;
    // If gossip or a probe confirms the failure, one missed slow heartbeat is enough.
    long limit =
        unreachable && !one.isNew
            ? Math.min(limit(period), limitIfUnreachable(period))
            : limit(period);
    return counted >= Math.max(limit, one.isNew ? RECONNECT : 0)
        ? "heartbeat failure: silent for " + seconds(silent)
        : null;
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / SECOND);
  }
}
