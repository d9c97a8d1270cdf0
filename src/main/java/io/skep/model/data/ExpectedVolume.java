package io.skep.model.data;

import java.util.List;

/**
 * What the leader tells a node of one of its recorded volumes.
 *
 * @param services the services that need it as their current copy
 * @param spared whether a prune must pass over it
 * @param claimed whether a move is about to change it, so that it must not be removed
 * @param keepsFiles whether deleting its files while no task runs counts as a loss
 * @param sharing who may write to it at the same time
 */
public record ExpectedVolume(
    String name,
    String id,
    CopyState state,
    List<Service> services,
    boolean spared,
    boolean claimed,
    boolean keepsFiles,
    Sharing sharing) {
  /** How many volumes a node is told of. */
  public static final int MAX_PER_NODE = 2_000;

  /** A service by its name, with the program of its spec. */
  public record Service(String name, Program program) {}

  /** Who may run the same program on a volume at once. The names on the wire never change. */
  public enum Sharing {
    /** Anybody, as a label of a service says. */
    OPEN,
    /** Anybody, but what {@link #TASKS} would refuse is reported. */
    WATCHED,
    /** Tasks, unless the volume holds a database. */
    TASKS,
    /** Only the slots of one service or stack, unless the volume holds a database. */
    STACK
  }

  /** Copies the list. */
  public ExpectedVolume {
    services = List.copyOf(services);
  }

  /** Returns a volume that has no record, as no task has run with it yet. */
  public static ExpectedVolume unused(String name, Sharing sharing) {
    return new ExpectedVolume(name, "", CopyState.EMPTY, List.of(), false, false, false, sharing);
  }

  /** Returns the same volume as one that only this service needs. */
  public ExpectedVolume neededBy(Service service) {
    return new ExpectedVolume(
        name, id, state, List.of(service), spared, claimed, keepsFiles, sharing);
  }

  /** Returns the same volume as one that a prune must pass over. */
  public ExpectedVolume sparing() {
    return new ExpectedVolume(name, id, state, services, true, claimed, keepsFiles, sharing);
  }

  /**
   * Returns the state of this volume, given what its node finds. Any volume with files is taken,
   * since people restore data by filling a new volume of the old name.
   *
   * @param moved whether a move has taken a volume of this name from the host
   * @param inUse whether a task runs with it
   */
  public CopyState stateOf(FoundVolume found, boolean moved, boolean inUse) {
    if (found.files() != CopyState.EMPTY) {
      return found.files();
    }
    if (moved && state != CopyState.GIVEN_UP) {
      return CopyState.MOVED;
    }
    if (!state.needsProtection()) {
      return found.exists() ? CopyState.EMPTY : state;
    }
    if (!found.validId().isEmpty() && (id.isEmpty() || id.equals(found.id()) || inUse)) {
      return keepsFiles && found.sealed() && !inUse ? CopyState.EMPTIED : CopyState.EMPTY;
    }
    if (found.exists() && state == CopyState.UNKNOWN && id.isEmpty()) {
      return CopyState.EMPTY; // Nobody has seen files in it.
    }
    boolean sameDisk = !found.disk().isEmpty() && id.startsWith(found.disk());
    return sameDisk && !id.equals(found.id()) ? CopyState.REMOVED : CopyState.MISSING;
  }
}
