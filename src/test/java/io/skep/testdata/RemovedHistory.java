package io.skep.testdata;

import io.skep.entity.retention.DerivedState;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.journal.EventNames;
import io.skep.journal.EventSerializer;
import io.skep.model.Cause;
import io.skep.model.EmptiedEvent;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.DerivedStates;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.List;

/** A log as the retention leaves it. */
public final class RemovedHistory {
  private static final EventSerializer FORM = new EventSerializer();
  private static final Meta META =
      new Meta(Life.START, Principal.system("test"), Cause.command("r", "test"));

  private RemovedHistory() {}

  /**
   * Removes the content of the events of all objects that are gone at a horizon.
   *
   * @param log all events from the first on
   * @param horizon the number of events before the horizon
   */
  public static List<LoggedEvent> of(List<LoggedEvent> log, int horizon) {
    SwarmView then = SwarmView.empty().applyAll(log.subList(0, horizon));
    DerivedState derived = throughBytes(DerivedStates.extract(then));
    List<LoggedEvent> left = new ArrayList<>(log);
    for (int i = 0; i < horizon; i++) {
      LoggedEvent event = log.get(i);
      left.set(
          i,
          new LoggedEvent(
              event.index(),
              event.persistenceId(),
              then.isGone(event.persistenceId())
                  ? new Recorded<>(
                      META, new EmptiedEvent("00", EventNames.of(event.recorded().event())))
                  : event.recorded(),
              i == horizon - 1 ? derived : null));
    }
    return left;
  }

  private static DerivedState throughBytes(DerivedState derived) {
    Recorded<HistoryRemoved> event =
        new Recorded<>(META, new HistoryRemoved(1, Life.START, 0, 0, derived));
    try {
      Recorded<?> read = (Recorded<?>) FORM.fromBinary(FORM.toBinary(event), FORM.manifest(event));
      return ((HistoryRemoved) read.event()).derived();
    } catch (NotSerializableException e) {
      throw new IllegalStateException(e);
    }
  }
}
