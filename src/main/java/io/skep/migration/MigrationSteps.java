package io.skep.migration;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The order of the steps of {@code skep migrate}, which moves a host from Docker Swarm ("DOCKER")
 * to Skep. To allow resuming, each step is repeatable, and {@code RECORD_} steps store the {@link
 * Stage}. The "first manager" is the one that runs {@code skep migrate start}.
 */
public final class MigrationSteps {
  private MigrationSteps() {}

  /** The steps of {@code skep migrate start}, in their order. */
  public enum StartStep {
    AWAIT_HOSTS, // until the other hosts run "skep migrate join"
    RECORD_PAUSING,
    PAUSE_DOCKER,
    RECORD_STOPPING,
    STOP_TASKS,
    RECORD_LEAVING,
    LEAVE_DOCKER,
    CREATE_SWARM,
    CREATE_OBJECTS, // Docker Swarm's services, networks, secrets and so on, in Skep
    /** Replaces {@link #CREATE_OBJECTS} on a rerun, so that objects removed since stay removed. */
    LABEL_NODES,
    RECORD_MOVED,
    COMPLETE
  }

  /** The steps of {@code skep migrate join}, in their order. */
  public enum JoinStep {
    AWAIT_MANAGER, // until the first manager runs Skep
    RECORD_LEAVING,
    LEAVE_DOCKER,
    JOIN_SKEP,
    RECORD_MOVED,
    COMPLETE
  }

  /** The steps of {@code skep migrate back}, which returns the host to Docker Swarm. */
  public enum ReturnStep {

    /** Restores the availability that Docker Swarm's nodes had before they were paused. */
    ACTIVATE_DOCKER,
    CHECK_FILES, // fails if a file is missing that a later step needs
    /** Saves the host on which each service replica has its volumes, which only Skep knows. */
    SAVE_DATA_HOSTS,
    AWAIT_TURN, // the first manager must leave before the others
    RECORD_RETURNING,
    LEAVE_SKEP,
    RESUME_DOCKER,
    RESTART_TASKS,
    ATTACH_CONTAINERS, // reconnects standalone containers to their overlay networks
    CLEAN_UP
  }

  /** Returns the remaining start steps; none if the host is returning to Docker Swarm. */
  public static List<StartStep> start(Stage stage) {
    return switch (stage) {
      case PLANNED -> stepsFrom(StartStep.AWAIT_HOSTS);
      case PAUSING -> stepsFrom(StartStep.PAUSE_DOCKER);
      case STOPPING -> stepsFrom(StartStep.STOP_TASKS);
      case LEAVING -> stepsFrom(StartStep.LEAVE_DOCKER);
      case MOVED -> // the host is in Skep, and the command is run again
          List.of(
              StartStep.LEAVE_DOCKER,
              StartStep.CREATE_SWARM,
              StartStep.LABEL_NODES,
              StartStep.COMPLETE);
      case RETURNING, RETURNED -> List.of();
    };
  }

  private static List<StartStep> stepsFrom(StartStep first) {
    return EnumSet.range(first, StartStep.COMPLETE).stream()
        .filter(step -> step != StartStep.LABEL_NODES)
        .toList();
  }

  /** Returns the remaining join steps; none if the host is returning to Docker Swarm. */
  public static List<JoinStep> join(Stage stage) {

    return switch (stage) {
      case PLANNED -> List.of(JoinStep.values());
      case LEAVING, MOVED -> List.copyOf(EnumSet.range(JoinStep.LEAVE_DOCKER, JoinStep.COMPLETE));
      case PAUSING, STOPPING, RETURNING, RETURNED -> List.of();
    };
  }

  /** Whether a return to Docker Swarm would stop tasks or leave Skep, and has not begun yet. */
  public static boolean needsConsentToReturn(Stage stage) {
    return stage == Stage.STOPPING || stage == Stage.LEAVING || stage == Stage.MOVED;
  }

  /** Returns the remaining return steps. Calls {@code isInSkep} only if the host may be in Skep. */
  public static List<ReturnStep> returnSteps(
      Stage stage, boolean isFirstManager, BooleanSupplier isInSkep) {
    return switch (stage) {
      case PLANNED -> List.of(ReturnStep.CLEAN_UP);
      case PAUSING -> List.of(ReturnStep.ACTIVATE_DOCKER, ReturnStep.CLEAN_UP);
      case RETURNED -> List.of(ReturnStep.RESTART_TASKS, ReturnStep.CLEAN_UP);
      case STOPPING, LEAVING, MOVED, RETURNING -> {
        boolean inSkep = isInSkep.getAsBoolean();
        List<ReturnStep> steps = new ArrayList<>(List.of(ReturnStep.CHECK_FILES));
        if (inSkep) {
          steps.add(isFirstManager ? ReturnStep.SAVE_DATA_HOSTS : ReturnStep.AWAIT_TURN);
        }
        if (stage != Stage.RETURNING) {
          steps.add(ReturnStep.RECORD_RETURNING);
        }
        if (inSkep) {
          steps.add(ReturnStep.LEAVE_SKEP);
        }
        steps.add(ReturnStep.RESUME_DOCKER);
        if (isFirstManager) {
          steps.add(ReturnStep.RESTART_TASKS);
        }
        steps.addAll(List.of(ReturnStep.ATTACH_CONTAINERS, ReturnStep.CLEAN_UP));
        yield List.copyOf(steps);
      }
    };
  }
}
