package io.skep.api.usage;

import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import java.time.Instant;
import java.util.List;

/** Reads the chart of a service for tests in other packages. */
public final class FailureMarks {
  private FailureMarks() {}

  /** Returns the texts of the failures that the chart marks. */
  public static List<String> of(SwarmView view, List<LoggedEvent> log, ServiceId id) {
    return new ChartMarks(view, Instant.EPOCH)
        .markService(id, new FinishedLog(log).history().eventsOf("service|" + id))
        .json()
        .valueStream()
        .filter(mark -> mark.path("kind").asText().equals("failure"))
        .map(mark -> mark.path("text").asText())
        .toList();
  }
}
