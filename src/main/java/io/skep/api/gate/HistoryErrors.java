package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.state.Horizon;
import io.skep.state.SwarmView;

/**
 * Builds the errors for history that retention has removed or archived. The horizon is the oldest
 * event whose state can still be restored.
 */
public final class HistoryErrors {
  private static final int GONE = 410;

  private HistoryErrors() {}

  /** Throws {@link ApiException} 410 unless the state after the event can still be restored. */
  public static void requireRetained(SwarmView current, long index) {
    requireRetained(current, index, "right after event " + index);
  }

  /** Like the two-argument overload; {@code moment} describes the moment in the error message. */
  static void requireRetained(SwarmView current, long index, String moment) {
    Horizon horizon = current.horizon();
    if (index < horizon.archived()) { // the last archived event
      throw new ApiException(
          GONE,
          ("the swarm %s is only in the archive, which 'skep at --archive' reads"
                  + " (expected: event %d of %s, or later)")
              .formatted(moment, horizon.index(), horizon.time()));
    }
    if (index < horizon.index()) {
      throw new ApiException(
          GONE,
          ("the swarm %s is not known any more, as the retention has removed"
                  + " history (expected: event %d of %s, or later)")
              .formatted(moment, horizon.index(), horizon.time()));
    }
  }

  /** Returns the 404 for an object without events, noting if it may be in removed history. */
  public static ApiException notFound(SwarmView current, String message) {
    Horizon horizon = current.horizon();
    return new ApiException(
        404,
        horizon.index() == 0
            ? message
            : message
                + (horizon.isOfArchive()
                        ? " (what happened before %s is only in the archive)"
                        : " (what was removed before %s is not kept)")
                    .formatted(horizon.time()));
  }
}
