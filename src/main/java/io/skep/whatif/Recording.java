package io.skep.whatif;

import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;

/**
 * A recorded period of the log, split into the inputs for a what-if replay (the actions of users
 * and automation, and the state changes of nodes) and what actually happened.
 */
record Recording(
    List<ReplayInput> inputs, RecordedLifecycles lifecycles, RunStatistics statistics) {
  static Recording of(RecordedPeriod period, ReportNames names, PassProgress progress) {
    List<ReplayInput> inputs = new ArrayList<>();
    LogTimes times = new LogTimes(period.view().index(), period.start());
    RecordedLifecycles lifecycles = new RecordedLifecycles(period.view(), period.start(), times);
    RunStatistics statistics = new RunStatistics(period.view(), period.start(), names);
    SwarmView before = period.view();
    while (period.events().hasNext()) {
      LoggedEvent event = period.events().next();
      SwarmView after = before.apply(event);
      progress.countEvent(event.recorded().meta().time()); // throws if there are too many
      progress.reached(event.recorded().meta().time());
      LoggedEvent withOrderedTime = times.adjust(event); // makes the times strictly increase
      lifecycles.onEvent(before, after, withOrderedTime);
      statistics.onEvent(before, after, event);
      ReplayInput.of(before, withOrderedTime).ifPresent(inputs::add);
      before = after;
    }
    lifecycles.end(period.end());
    statistics.end(period.end());
    return new Recording(inputs, lifecycles, statistics);
  }
}
