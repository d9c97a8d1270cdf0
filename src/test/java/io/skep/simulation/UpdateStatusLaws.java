package io.skep.simulation;

import io.skep.entity.service.ServiceEvent;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.state.LoggedEvent;
import java.util.HashMap;
import java.util.Map;

/** Checks that only a change of a spec is reported as an update. */
final class UpdateStatusLaws {
  /** The first specs, without their modes, of the services that were at most scaled since. */
  private final Map<String, ServiceSpec> unchanged = new HashMap<>();

  void event(LoggedEvent logged) {
    switch (logged.recorded().event()) {
      // A pruned service can come back stopped, and each revision of that has a status.
      case ServiceEvent.ServiceCreated it when StoppedLabel.isStopped(it.spec()) -> {}
      case ServiceEvent.ServiceCreated it -> unchanged.put(logged.id(), it.spec().withMode(null));
      case ServiceEvent.ServiceUpdated it ->
          unchanged.computeIfPresent(
              logged.id(), (id, first) -> first.equals(it.spec().withMode(null)) ? first : null);
      case ServiceEvent.ServiceRolledBack _ -> unchanged.remove(logged.id());
      case ServiceEvent.UpdateStatusChanged _ ->
          Laws.hold(
              "a service that was at most scaled has no update status",
              !unchanged.containsKey(logged.id()),
              logged);
      default -> {}
    }
  }
}
