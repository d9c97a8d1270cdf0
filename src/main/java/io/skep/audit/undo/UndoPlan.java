package io.skep.audit.undo;

import io.skep.audit.difference.Difference;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The steps, in execution order, that revert the changes of some events and keep later changes.
 * Conflicts describe changes that cannot be reverted; notes describe those that need no step.
 */
public record UndoPlan(List<Step> steps, List<String> conflicts, List<String> notes) {

  public UndoPlan {
    steps = List.copyOf(steps);
    conflicts = List.copyOf(conflicts);
    notes = List.copyOf(notes);
  }

  public enum Action {
    CREATE,
    UPDATE,
    REMOVE
  }

  /**
   * One action on one object.
   *
   * @param id the object's ID; for a removed object, the one that it had
   * @param spec the desired spec; null for a removal
   * @param version the version that an update must name; 0 for other actions
   * @param differences the changes that an update makes
   */
  public record Step(
      Action action,
      EntityKind kind,
      String id,
      String name,
      @Nullable Record spec,
      long version,
      List<Difference> differences) {
    /** Describes an update's changes for users; empty for other actions. */
    public String describeChanges() {
      return action == Action.UPDATE ? Difference.summary(differences) : "";
    }
  }

  /**
   * Plans the undo. Skips scheduled job runs, automatic scalings and rebalances, because they did
   * not change the application, and changing the spec would not revert them.
   *
   * @param events the events to revert, newest first
   * @param viewBefore returns the swarm's state before the event at an index
   * @param readable the part of the current state that the client may read
   */
  public static UndoPlan of(
      Stream<LoggedEvent> events,
      LongFunction<SwarmView> viewBefore,
      SwarmView current,
      SwarmView readable,
      SecretMasking masking) {
    UndoPlanner planner =
        new UndoPlanner(new SpecLookup(current), new SpecLookup(readable), masking);
    VolumeUndo volumes = new VolumeUndo(current, readable);
    events
        .filter(event -> !isRoutineAutomation(event))
        .forEachOrdered(
            event -> {
              SwarmView before = viewBefore.apply(event.index());
              SwarmView after = before.apply(event);
              if (event.kind() == EntityKind.VOLUME) {
                volumes.revert(event, before, after);
              } else {
                planner.revert(event, new SpecLookup(before), new SpecLookup(after));
              }
            });
    return volumes.addTo(planner.plan());
  }

  private static boolean isRoutineAutomation(LoggedEvent event) {
    return event.recorded().event() instanceof ServiceUpdated updated
        && updated.automatic() != null
        && !updated.changesApplication();
  }
}
