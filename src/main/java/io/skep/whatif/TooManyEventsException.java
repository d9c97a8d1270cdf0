package io.skep.whatif;

import io.skep.model.limit.Limit;
import java.io.Serial;
import java.time.Instant;

/** The recorded time or a replay has more events than fit into memory. */
public final class TooManyEventsException extends RuntimeException {
  @Serial private static final long serialVersionUID = 1;

  TooManyEventsException(Instant reached, long most) {
    super(
        "more than %d events until %s (expected: a shorter time; see the setting %s)"
            .formatted(most, reached, Limit.WHAT_IF_EVENTS.setting()));
  }
}
