package io.skep.audit.undo;

import io.skep.audit.difference.Difference;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.EntityKind;
import io.skep.model.display.Masking;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps that take back what some events changed. Whatever else has changed since is kept.
 *
 * @param steps in the order in which they must be done
 * @param conflicts what cannot be taken back, and why
 * @param notes what needs no step, and why
 */
public record UndoPlan(List<Step> steps, List<String> conflicts, List<String> notes) {

  public UndoPlan {
    steps = List.copyOf(steps);
    conflicts = List.copyOf(conflicts);
    notes = List.copyOf(notes);
  }

  /** What must be done to an object. */
  public enum Action {
    CREATE,
    UPDATE,
    REMOVE
  }

  /**
   * What must be done to one object.
   *
   * @param id the object's id; for a removed object, the one that it had
   * @param spec what it must have; null if it must be removed
   * @param version the version that an update must name; 0 for other actions
   * @param differences what an update changes
   */
  public record Step(
      Action action,
      EntityKind kind,
      String id,
      String name,
      @Nullable Record spec,
      long version,
      List<Difference> differences) {
    /** Returns the changes, for users; empty unless it is an update. */
    public String changed() {
      return action == Action.UPDATE ? Difference.words(differences) : "";
    }
  }

  /**
   * Plans it. Scheduled runs, automatic scalings and rebalances among the events are passed over:
   * they did not change the application, and a change of the spec would not take them back.
   *
   * @param events the events to take back, the newest first
   * @param before returns the view before the event with an index
   * @param now the present view
   * @param readable the part of the present view that the client may read
   */
  public static UndoPlan of(
      Stream<LoggedEvent> events,
      LongFunction<SwarmView> before,
      SwarmView now,
      SwarmView readable,
      Masking masking) {
    UndoPlanner planner = new UndoPlanner(new Specs(now), new Specs(readable), masking);
    VolumeUndo volumes = new VolumeUndo(now, readable);
    events
        .filter(event -> !isOperation(event))
        .forEachOrdered(
            event -> {
              SwarmView earlier = before.apply(event.index());
              SwarmView later = earlier.apply(event);
              if (event.kind() == EntityKind.VOLUME) {
                volumes.takeBack(event, earlier, later);
              } else {
                planner.takeBack(event, new Specs(earlier), new Specs(later));
              }
            });
    return volumes.addedTo(planner.plan());
  }

  private static boolean isOperation(LoggedEvent event) {
    return event.recorded().event() instanceof ServiceUpdated updated
        && updated.automatic() != null
        && !updated.changesApplication();
  }
}
