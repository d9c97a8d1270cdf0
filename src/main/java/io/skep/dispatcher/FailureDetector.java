package io.skep.dispatcher;

import io.skep.model.NodeId;
import io.skep.protocol.Frame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes are down, from gossip and from missing heartbeats. If gossip still reaches a
 * node, only a long silence counts. If only the daemon of a node is gone, after a clean stop or a
 * crash, its host answers and its containers keep running: such a node is away for a while before
 * it counts as down. All times are nanoseconds of a monotonic clock. Not thread-safe; belongs to
 * one actor.
 */
final class FailureDetector {
  /**
   * After this many missed heartbeats a node is down, whatever gossip says. The same number as in
   * Swarm.
   */
  private static final int GRACE = 3;

  /** If a check is this late, this process was paused, and not the nodes. */
  private static final long STALL = Duration.ofMillis(1_500).toNanos();

  /** After this much silence the host of a node is probed. */
  private static final long SILENT = Duration.ofMillis(1_500).toNanos();

  /** The least silence that counts, for each step by which the heartbeats are slowed down. */
  private static final long SLOWED = Duration.ofMillis(3_500).toNanos();

  /**
   * If more nodes are silent, as after a change of the leader, only those about to fail are probed.
   */
  private static final int MANY_SILENT = 100;

  private static final int MOST_FALLS = 16;
  private static final double SECOND = 1e9;

  /**
   * A node that stopped responding, and why.
   *
   * @param away whether only its daemon is gone and may come back to its tasks; if false, the node
   *     is down
   */
  record Fall(NodeId node, boolean away, String why) {}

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

    /** Whether it is still to come over from the previous leader. */
    boolean inherited;

    /** When the node came back, during the hold time before it is ready again; else null. */
    @Nullable Long heldSince;

    /** Set only while the daemon is gone. */
    @Nullable Absence absence;

    Watched(long heard, boolean isNew) {
      this.heard = heard;
      this.isNew = isNew;
    }
  }

  private final FailureDetectorSettings settings;
  private final Map<NodeId, Watched> watched = new HashMap<>();
  private final Map<NodeId, Deque<Long>> falls = new HashMap<>();

  /** The nodes that were away at the last check, or were about to fail. */
  private final Set<NodeId> failing = new HashSet<>();

  private long looked;
  private Frame.Pace pace = Frame.Pace.NORMAL;

  /** When the last of the nodes that were expected at the start of the term has registered. */
  private long arrived;

  FailureDetector(FailureDetectorSettings settings, long now) {
    this.settings = settings;
    this.looked = now;
    this.arrived = now;
  }

  /** Starts to watch a node that has no session yet; it gets time to register. */
  void expect(NodeId node, long now) {
    watched.put(node, new Watched(now, true));
  }

  /**
   * Like {@link #expect}, for a node of the previous leader. Thousands cannot register at once, so
   * mere silence counts only from when the last of them has arrived.
   */
  void inherit(NodeId node, long now) {
    Watched one = new Watched(now, true);
    one.inherited = true;
    watched.put(node, one);
  }

  /** Sets the pace at which the nodes send heartbeats. */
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
  }

  /** Records that the node's daemon is about to stop, and will come back to its tasks. */
  void stopping(NodeId node, long now) {
    Watched one = watched.computeIfAbsent(node, key -> new Watched(now, false));
    one.absence = new Absence(now, "its daemon was stopped", null);
  }

  /** Returns the nodes whose hosts should be probed, as they have been silent for a while. */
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

  /** How much longer than normal the interval between heartbeats is. */
  private long added() {
    return TimeUnit.SECONDS.toNanos(pace.factor() - 1L);
  }

  /** Stops watching a node that left the swarm or was removed. */
  void forget(NodeId node) {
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
    long left = wait(times).toNanos() - (now - one.heldSince);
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
    Deque<Long> times = falls.get(node);
    if (times == null) {
      return 0;
    }
    long oldest = now - settings.flapWindow().toNanos();
    times.removeIf(time -> time < oldest);
    if (times.isEmpty()) {
      falls.remove(node);
    }
    return times.size();
  }

  private Duration wait(int times) {
    Duration wait = settings.holdFirst().multipliedBy(1L << Math.min(times - 2, MOST_FALLS));
    return wait.compareTo(settings.holdMost()) < 0 ? wait : settings.holdMost();
  }

  /**
   * Checks all nodes.
   *
   * @param unreachable the nodes that gossip cannot reach
   * @param answering whether only the daemon of a node is gone: it has no session, but its host
   *     answers
   * @param period the interval of heartbeats in this swarm
   * @return the nodes that went down or away since the last check; a node that is down is watched
   *     again once it sends something
   */
  List<Fall> look(long now, Set<NodeId> unreachable, Predicate<NodeId> answering, Duration period) {
    pardonStall(now);
    failing.clear();
    List<Fall> fallen = new ArrayList<>();
    watched.forEach(
        (node, one) -> {
          if (one.absence != null
              || verdict(one, now + SILENT, unreachable.contains(node), period) != null) {
            failing.add(node);
          }
          Fall fall =
              one.absence != null
                  ? whileAway(node, one.absence, answering, now)
                  : whileHere(node, one, unreachable.contains(node), answering, now, period);
          if (fall != null) {
            fallen.add(fall);
          }
        });
    fallen.stream().filter(fall -> !fall.away()).forEach(fall -> fell(fall.node(), now));
    return fallen;
  }

  private void fell(NodeId node, long now) {
    watched.remove(node);
    Deque<Long> times = falls.computeIfAbsent(node, key -> new ArrayDeque<>());
    times.addLast(now);
    if (times.size() > MOST_FALLS) {
      times.removeFirst();
    }
  }

  private @Nullable Fall whileHere(
      NodeId node,
      Watched one,
      boolean unreachable,
      Predicate<NodeId> answering,
      long now,
      Duration period) {
    String why = verdict(one, now, unreachable, period);
    if (why == null || !answering.test(node)) {
      return why == null ? null : new Fall(node, false, why);
    }
    one.absence = new Absence(now, "its daemon does not answer, its host does", now);
    return new Fall(node, true, one.absence.why);
  }

  /**
   * Checks a node whose daemon is gone. If its host stops answering as well, it has crashed or was
   * shut down.
   */
  private @Nullable Fall whileAway(
      NodeId node, Absence absence, Predicate<NodeId> answering, long now) {
    if (now - absence.since >= settings.restartGrace().toNanos()) {
      return new Fall(
          node,
          false,
          absence.why + " and not back within " + settings.restartGrace().toSeconds() + " s");
    }
    if (answering.test(node)) {
      absence.answered = now;
      return null;
    }
    Long answered = absence.answered;
    return answered != null && now - answered >= settings.quiet().toNanos()
        ? new Fall(node, false, absence.why + ", and now its host does not answer")
        : null;
  }

  /**
   * Does not count the time during which this process was paused: nodes may have sent heartbeats
   * then.
   */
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

  private @Nullable String verdict(Watched one, long now, boolean unreachable, Duration period) {
    long silent = now - one.heard;
    Duration quiet =
        one.isNew ? pace.times(settings.takeover()) : settings.quiet().plusNanos(added());
    if (unreachable && silent >= quiet.toNanos()) {
      return "unreachable by gossip and silent for " + seconds(silent);
    }
    long counted = one.inherited ? Math.min(silent, now - arrived) : silent;
    return counted >= Math.max(period.toNanos() * GRACE, SLOWED * (pace.factor() - 1))
        ? "heartbeat failure: silent for " + seconds(silent)
        : null;
  }

  private static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.1f s", nanos / SECOND);
  }
}
