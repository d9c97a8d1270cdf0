package io.skep.entity.subscription;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The delivery progress of an event subscription.
 *
 * @param cursor the log index up to which the subscriber has all events, except the undelivered
 * @param stopped why delivery to the webhook has stopped; null while it is active
 * @param undelivered at most {@link #MAX_UNDELIVERED}, in the order of the log
 * @param redelivering whether the undelivered events are to be sent again
 */
public record Progress(
    long cursor, @Nullable String stopped, List<Undelivered> undelivered, boolean redelivering) {
  /** How many events may be undelivered before delivery stops. */
  public static final int MAX_UNDELIVERED = 100;

  public Progress {
    undelivered = List.copyOf(undelivered);
  }
}
