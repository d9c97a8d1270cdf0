package io.skep.migration;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The order of the steps of {@code skep migrate} on one host. A command may be interrupted
 * anywhere, so a stage is recorded before the first step that needs it, and each step can be
 * repeated.
 */
public final class MigrationSteps {
  private MigrationSteps() {}

  /** The steps of {@code skep migrate start}, in their order. */
  public enum Start {
    AWAIT_HOSTS,
    RECORD_PAUSING,
    PAUSE_DOCKER,
    RECORD_STOPPING,
    STOP_TASKS,
    RECORD_LEAVING,
    LEAVE_DOCKER,
    CREATE_SWARM,
    CREATE_OBJECTS,
    /** Takes the place of {@link #CREATE_OBJECTS}, so that what was removed since stays removed. */
    LABEL_NODES,
    RECORD_MOVED,
    SETTLE_IN
  }

  /** The steps of {@code skep migrate join}, in their order. */
  public enum Join {
    AWAIT_MANAGER,
    RECORD_LEAVING,
    LEAVE_DOCKER,
    JOIN_SKEP,
    RECORD_MOVED,
    SETTLE_IN
  }

  /** The steps of {@code skep migrate back}. */
  public enum Back {
    ACTIVATE_DOCKER,
    /** Fails if a file is missing that a later step needs. */
    CHECK_FILES,
    /** Notes on which host each slot has its data now, which only Skep can tell. */
    SAVE_DATA_HOSTS,
    AWAIT_TURN,
    RECORD_RETURNING,
    LEAVE_SKEP,
    RESUME_DOCKER,
    RESTART_TASKS,
    ATTACH_CONTAINERS,
    /** Deletes the record. */
    TIDY_UP
  }

  /** Returns what the manager that moves first has left to do; nothing if it must go back first. */
  public static List<Start> start(Stage stage) {
    return switch (stage) {
      case PLANNED -> from(Start.AWAIT_HOSTS);
      case PAUSING -> from(Start.PAUSE_DOCKER);
      case STOPPING -> from(Start.STOP_TASKS);
      case LEAVING -> from(Start.LEAVE_DOCKER);
      case MOVED ->
          List.of(Start.LEAVE_DOCKER, Start.CREATE_SWARM, Start.LABEL_NODES, Start.SETTLE_IN);
      case RETURNING, RETURNED -> List.of();
    };
  }

  private static List<Start> from(Start first) {
    return EnumSet.range(first, Start.SETTLE_IN).stream()
        .filter(step -> step != Start.LABEL_NODES)
        .toList();
  }

  /** Returns what another host has left to do; nothing if it must go back first. */
  public static List<Join> join(Stage stage) {

    return switch (stage) {
      case PLANNED -> List.of(Join.values());
      case LEAVING, MOVED -> List.copyOf(EnumSet.range(Join.LEAVE_DOCKER, Join.SETTLE_IN));
      case PAUSING, STOPPING, RETURNING, RETURNED -> List.of();
    };
  }

  /** Whether the way back from this stage stops tasks or leaves Skep, and has not begun yet. */
  public static boolean needsConsentToReturn(Stage stage) {
    return stage == Stage.STOPPING || stage == Stage.LEAVING || stage == Stage.MOVED;
  }

  /**
   * Returns what a host has left to do on its way back.
   *
   * @param isInSkep whether its daemon is in a swarm; asked only from a stage in which it may be
   */
  public static List<Back> back(Stage stage, boolean movesFirst, BooleanSupplier isInSkep) {
    return switch (stage) {
      case PLANNED -> List.of(Back.TIDY_UP);
      case PAUSING -> List.of(Back.ACTIVATE_DOCKER, Back.TIDY_UP);
      case RETURNED -> List.of(Back.RESTART_TASKS, Back.TIDY_UP);
      case STOPPING, LEAVING, MOVED, RETURNING -> {
        boolean inSkep = isInSkep.getAsBoolean();
        List<Back> steps = new ArrayList<>(List.of(Back.CHECK_FILES));
        if (inSkep) {
          steps.add(movesFirst ? Back.SAVE_DATA_HOSTS : Back.AWAIT_TURN);
        }
        if (stage != Stage.RETURNING) {
          steps.add(Back.RECORD_RETURNING);
        }
        if (inSkep) {
          steps.add(Back.LEAVE_SKEP);
        }
        steps.add(Back.RESUME_DOCKER);
        if (movesFirst) {
          steps.add(Back.RESTART_TASKS);
        }
        steps.addAll(List.of(Back.ATTACH_CONTAINERS, Back.TIDY_UP));
        yield List.copyOf(steps);
      }
    };
  }
}
