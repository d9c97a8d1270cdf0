package io.skep.orchestrator;

import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.Set;

/** For simulations: immediately resumes each update that waits for its image to reach the nodes. */
public record InstantImageTransfers() implements Planner<ServiceId> {
  @Override
  public String name() {
    return "images";
  }

  @Override
  public Plan plan(SwarmView view, ServiceId id, Instant now) {
    return new Plan(
        ImageWait.of(view, id).map(ImageWait::resumeCommand).stream()
            .<PlannedCommand>map(it -> it)
            .toList(),
        null);
  }

  @Override
  public Set<ServiceId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return event.kind() == EntityKind.SERVICE ? Set.of(new ServiceId(event.id())) : Set.of();
  }

  @Override
  public Set<ServiceId> allKeys(SwarmView view) {
    return view.services().keySet();
  }
}
