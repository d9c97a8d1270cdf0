package io.skep.command.admission;

import io.skep.entity.data.DataEvent;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.util.Map;
import java.util.Optional;

/** The admission rule for events that update the swarm's records of node-local volumes. */
public final class DataRules {
  private DataRules() {}

  /** Requires that the swarm supports volume records, and that the target's record is unchanged. */
  public static AdmissionRule of(DataEvent event) {
    Map<String, String> locks = // lock name to mode; different modes exclude each other
        event instanceof DataEvent.OfVolume it
            ? Map.of(
                "local volume " + it.target().host().id() + "/" + it.target().volume(),
                event.toString())
            : Map.of();
    return new AdmissionRule(locks, view -> check(view, event));
  }

  private static Optional<Rejection> check(SwarmView view, DataEvent event) {
    if (!view.supports(Feature.VOLUME_RECORDS)) {
      return Optional.of(Feature.VOLUME_RECORDS.unsupportedRejection());
    }
    if (event instanceof DataEvent.OfVolume it
        && new LocalData(view)
            .find(it.target().host().id(), it.target().volume())
            .filter(record -> record.version() == it.target().version())
            .isEmpty()) {
      return Optional.of(
          new Outdated(
              "volume %s on %s has changed meanwhile; try again"
                  .formatted(it.target().volume(), it.target().host().hostname())));
    }
    return Optional.empty();
  }

  private record Outdated(String message) implements Rejection {}
}
