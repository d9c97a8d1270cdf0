package io.skep.diagnosis.why;

import io.skep.access.Sight;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.ObjectNames;
import io.skep.model.display.Masking;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import io.skep.testdata.MemoryLog;
import java.time.Instant;
import java.util.Optional;

/** Asks why, as the route does. */
public record Asking(MemoryLog log, Instant now, Sight sight) {
  /** Returns the story of a stack or an object. */
  public Story why(String name) {
    EventHistory history = new EventHistory(log);
    SwarmView view = log.view().current();
    Inquiry inquiry =
        new Inquiry(
            view,
            now,
            history,
            index -> history.before(log.view(), index),
            new EventSight(sight, history::eventsOf),
            Masking.ON,
            Limits.DEFAULT);
    Optional<NamedObject> object = new ObjectNames(history, view).find(ObjectNames.KINDS, name);
    return StackStory.of(inquiry, name, object)
        .or(
            () ->
                object.map(
                    it ->
                        new Stories(inquiry)
                            .of(it, inquiry.visible(new CauseChain(history).chain(view, it)))))
        .orElseThrow();
  }
}
