package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.state.Horizon;
import io.skep.state.SwarmView;

/** Says that the retention has removed what a client asks for. */
public final class LostHistory {
  private static final int GONE = 410;

  private LostHistory() {}

  /**
   * Returns if the state after an event can still be restored; otherwise throws {@link
   * ApiException} 410 with the horizon.
   *
   * @param now the present view
   */
  public static void requireKept(SwarmView now, long index) {
    requireKept(now, index, "right after event " + index);
  }

  /** The same with the moment as the client has named it. */
  static void requireKept(SwarmView now, long index, String moment) {
    Horizon horizon = now.horizon();
    if (index < horizon.archived()) {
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

  /**
   * Returns the error for an object without events: it never existed, or it was removed too long
   * ago.
   *
   * @param words the message without the second reason
   */
  public static ApiException notFound(SwarmView now, String words) {
    Horizon horizon = now.horizon();
    return new ApiException(
        404,
        horizon.index() == 0
            ? words
            : words
                + (horizon.isOfArchive()
                        ? " (what happened before %s is only in the archive)"
                        : " (what was removed before %s is not kept)")
                    .formatted(horizon.time()));
  }
}
