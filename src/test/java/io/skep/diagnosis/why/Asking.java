package io.skep.diagnosis.why;

import io.skep.access.HistoryVisibility;
import io.skep.audit.history.CauseChain;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.ObjectNames;
import io.skep.model.display.SecretMasking;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import io.skep.testdata.MemoryLog;
import java.time.Instant;
import java.util.Optional;

/** Asks why, as the route does. */
public record Asking(MemoryLog log, Instant now, HistoryVisibility sight) {
  /** Returns the story of a stack or an object. */
  public Diagnosis why(String name) {
    EventHistory history = new EventHistory(log);
    SwarmView view = log.view().current();
    WhyContext inquiry =
        new WhyContext(
            view,
            now,
            history,
            index -> history.viewBefore(log.view(), index),
            new EventVisibility(sight, history::eventsOf, () -> view),
            SecretMasking.ON,
            Limits.DEFAULT);
    Optional<NamedObject> object = new ObjectNames(history, view).find(ObjectNames.KINDS, name);
    return StackDiagnosis.of(inquiry, name, object)
        .or(
            () ->
                object.map(
                    it ->
                        new Diagnostician(inquiry)
                            .of(it, inquiry.visible(new CauseChain(history).chain(view, it)))))
        .orElseThrow();
  }
}
