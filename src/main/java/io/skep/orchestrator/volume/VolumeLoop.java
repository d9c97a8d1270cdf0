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
 * Decides when the leader makes the due calls to cluster volume (CSI) drivers, with backoff. A
 * volume has at most one call in flight on the leader and one on each node, and never waits for
 * another volume. Not thread-safe.
 *
 * <p>A call on the leader starts only after leadership is confirmed, and is aborted {@link
 * #CALL_TIMEOUT} after that check began. So all calls of earlier leaders are over once this term is
 * that old. Until then, no volume or attachment from before this term is deleted or detached,
 * because an earlier leader's attach could complete afterwards. An epoch is the serial number of an
 * attachment, and a volume's {@code epochs()} is its latest.
 */
public final class VolumeLoop {
  /** The timeout of a call on the leader; the same as in Swarm. */
  public static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration BASE_BACKOFF = Duration.ofMillis(250);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  /** The delay before a call that succeeded, or did not reach its node, is repeated. */
  private static final Duration REPEAT_DELAY = Duration.ofSeconds(2);

  public enum Result {
    DONE,
    FAILED,
    /** The call did not reach a driver, or its outcome could not be stored. */
    UNKNOWN
  }

  private record CallTarget(VolumeId volume, @Nullable NodeId node) {
    static CallTarget of(VolumeCall call) {
      return new CallTarget(call.volume(), call.asked()); // asked: its node, or null for the leader
    }
  }

  private record Backoff(Duration until, int failures) {}

  private final Map<VolumeId, Long> epochsAtTermStart = new HashMap<>();
  private final Map<CallTarget, VolumeCall> inFlight = new HashMap<>();
  private final Map<VolumeCall, Backoff> backoffs = new HashMap<>();
  private Optional<Duration> nextDue = Optional.empty();

  /** Starts a leader's term. All times are measured from this moment, on a monotonic clock. */
  public VolumeLoop(SwarmView view) {
    view.shared()
        .volumes()
        .all()
        .forEach((id, entry) -> epochsAtTermStart.put(id, entry.value().epochs()));
  }

  /** Returns the calls to make now. The caller reports the end of each to {@link #recordResult}. */
  public List<VolumeCall> startDueCalls(SwarmView view, Duration now) {
    List<VolumeCall> due =
        view.shared().volumes().all().keySet().stream()
            .sorted()
            .flatMap(id -> VolumeCalls.due(view, id).stream())
            .sorted(Comparator.comparing(this::earliestStart))
            .toList();
    backoffs.keySet().retainAll(new HashSet<>(due));
    List<VolumeCall> started = new ArrayList<>();
    for (VolumeCall call : due) {
      if (earliestStart(call).compareTo(now) <= 0
          && inFlight.putIfAbsent(CallTarget.of(call), call) == null) {
        started.add(call);
      }
    }
    nextDue = due.stream().map(this::earliestStart).filter(at -> at.compareTo(now) > 0).findFirst();
    return started;
  }

  private Duration earliestStart(VolumeCall call) {
    Backoff backoff = backoffs.get(call);
    if (backoff != null) {
      return backoff.until();
    }
    boolean isDestructive = call.step() == VolumeStep.DETACH || call.step() == VolumeStep.DELETE;
    return isDestructive && call.epoch() <= epochsAtTermStart.getOrDefault(call.volume(), -1L)
        ? CALL_TIMEOUT
        : Duration.ZERO;
  }

  /** Records the end of a call. Call this once the view shows the call's outcome. */
  public void recordResult(VolumeCall call, Result result, Duration now) {
    inFlight.remove(CallTarget.of(call));
    Backoff last = backoffs.get(call);
    int failures = result != Result.FAILED ? 0 : last == null ? 1 : last.failures() + 1;
    Duration wait =
        failures == 0
            ? REPEAT_DELAY
            : Collections.min(
                List.of(BASE_BACKOFF.multipliedBy(1L << Math.min(failures, 10)), MAX_BACKOFF));
    backoffs.put(call, new Backoff(now.plus(wait), failures));
  }

  /** Returns when the next delayed call is due, so that {@link #startDueCalls} must run again. */
  public Optional<Duration> nextDue() {
    return nextDue;
  }
}
