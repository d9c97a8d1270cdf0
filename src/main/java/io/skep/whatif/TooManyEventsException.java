package io.skep.whatif;

import io.skep.model.limit.Limit;
import java.time.Instant;

/** A what-if analysis or its recorded period has more events than may be held in memory. */
public final class TooManyEventsException extends RuntimeException {
  TooManyEventsException(Instant reached, long maxEvents) {
    super(
        "more than %d events until %s (expected: a shorter time; see the setting %s)"
            .formatted(maxEvents, reached, Limit.WHAT_IF_EVENTS.setting()));
  }
}
