package io.skep.api.event;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skep.api.http.ApiException;
import io.skep.api.http.Query;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import java.time.Instant;
import java.util.List;

/** Parses the times in a request for events. */
public final class EventSpanTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return Inputs.of("since=1700000000.5&until=1700000001.000000001", "until=0", "since=-1.");
  }

  @Override
  public List<String> words() {
    return List.of("&", ".", "-", "%2B", "since=", "until=");
  }

  @Override
  public boolean accepts(byte[] input) {
    try {
      EventTimeRange span = EventTimeRange.of(Query.parse(new String(input, ISO_8859_1)));
      require(
          !span.isPast(span.since().orElse(Instant.MIN)), "a span does not end before it begins");
      return true;
    } catch (ApiException refused) {
      requireEqual(refused.status(), 400, "the client is at fault");
      return false;
    }
  }
}
