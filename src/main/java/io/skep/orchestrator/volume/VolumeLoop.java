package io.skep.orchestrator.volume;

import io.skep.entity.volume.VolumeStep;
import io.skep.model.NodeId;
import io.skep.model.VolumeId;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when one leader makes the calls that are due. A volume has one call under way on the
 * leader and one on each node, and never waits for another volume. Not thread-safe.
 *
 * <p>A call on the leader may begin only after a confirmation that it still leads, and is given up
 * after {@link #LEASE}, counted from before that. So whatever an earlier leader has begun is over
 * one lease into this term. Until then nothing is detached or deleted that it has known, as its
 * late attachment could follow.
 */
public final class VolumeLoop {
  /** The time limit of a call on the leader, which is also Swarm's. */
  public static final Duration LEASE = Duration.ofSeconds(15);

  private static final Duration FIRST_RETRY = Duration.ofMillis(250);
  private static final Duration LONGEST_RETRY = Duration.ofSeconds(30);

  /** Before a step that has succeeded, or whose node was not reached, is repeated. */
  private static final Duration REPEAT = Duration.ofSeconds(2);

  /** What has come of a call. */
  public enum Result {
    DONE,
    FAILED,
    /** It did not get to a driver, or its outcome could not be stored. */
    UNKNOWN
  }

  private record Lane(VolumeId volume, @Nullable NodeId node) {
    static Lane of(VolumeCall call) {
      return new Lane(call.volume(), call.asked());
    }
  }

  private record Pause(Duration until, int failures) {}

  private final Map<VolumeId, Long> inherited = new HashMap<>();
  private final Map<Lane, VolumeCall> underWay = new HashMap<>();
  private final Map<VolumeCall, Pause> pauses = new HashMap<>();
  private Optional<Duration> next = Optional.empty();

  /** Begins a term. All times are those since then, by a clock that never jumps. */
  public VolumeLoop(SwarmView view) {
    view.shared().volumes().all().forEach((id, entry) -> inherited.put(id, entry.value().epochs()));
  }

  /** Returns the calls to make now; each must be followed by {@link #ended}. */
  public List<VolumeCall> begin(SwarmView view, Duration now) {
    List<VolumeCall> due =
        view.shared().volumes().all().keySet().stream()
            .sorted()
            .flatMap(id -> VolumeCalls.due(view, id).stream())
            .sorted(Comparator.comparing(this::earliest))
            .toList();
    pauses.keySet().retainAll(new HashSet<>(due));
    List<VolumeCall> begun = new ArrayList<>();
    for (VolumeCall call : due) {
      if (earliest(call).compareTo(now) <= 0 && underWay.putIfAbsent(Lane.of(call), call) == null) {
        begun.add(call);
      }
    }
    next = due.stream().map(this::earliest).filter(at -> at.compareTo(now) > 0).findFirst();
    return begun;
  }

  private Duration earliest(VolumeCall call) {
    Pause pause = pauses.get(call);
    if (pause != null) {
      return pause.until();
    }
    boolean undoes = call.step() == VolumeStep.DETACH || call.step() == VolumeStep.DELETE;
    return undoes && call.epoch() <= inherited.getOrDefault(call.volume(), -1L)
        ? LEASE
        : Duration.ZERO;
  }

  /** Takes the end of a call, once the view has its outcome. */
  public void ended(VolumeCall call, Result result, Duration now) {
    underWay.remove(Lane.of(call));
    Pause last = pauses.get(call);
    int failures = result != Result.FAILED ? 0 : last == null ? 1 : last.failures() + 1;
    Duration wait =
        failures == 0
            ? REPEAT
            : Collections.min(
                List.of(FIRST_RETRY.multipliedBy(1L << Math.min(failures, 10)), LONGEST_RETRY));
    pauses.put(call, new Pause(now.plus(wait), failures));
  }

  /** Returns when {@link #begin} has a call even without an event or an end. */
  public Optional<Duration> next() {
    return next;
  }
}
