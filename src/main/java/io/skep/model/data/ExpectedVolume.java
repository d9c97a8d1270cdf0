package io.skep.model.data;

import java.util.List;

/**
 * The leader's record of a local volume, sent to the volume's node to compare with its disk.
 *
 * @param id the marker ID last seen next to the volume's files; empty if none
 * @param services the services whose current data is in this volume
 * @param spared whether {@code docker volume prune} must skip the volume
 * @param claimed whether a volume move is about to change it, so that it must not be removed
 * @param keepsFiles whether deleting its files while no task runs counts as data loss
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
  public static final int MAX_PER_NODE = 2_000;

  /** A service's name, and the program (what its containers execute) of its spec. */
  public record Service(String name, Program program) {}

  /** Who may run the same program on a volume concurrently. The names are sent on the wire. */
  public enum Sharing {
    /** Any container, because a service's label allows sharing. */
    OPEN,
    /** Any container, but conflicts that {@link #TASKS} would refuse are reported. */
    WATCHED,
    /** Only tasks, and not even those if the volume holds a database. */
    TASKS,
    /** Only different slots of one service or stack, and none if the volume holds a database. */
    STACK
  }

  public ExpectedVolume {
    services = List.copyOf(services);
  }

  /** Returns an entry for a volume without a record, because no task has used it yet. */
  public static ExpectedVolume unused(String name, Sharing sharing) {
    return new ExpectedVolume(name, "", CopyState.EMPTY, List.of(), false, false, false, sharing);
  }

  public ExpectedVolume withOnlyService(Service service) {
    return new ExpectedVolume(
        name, id, state, List.of(service), spared, claimed, keepsFiles, sharing);
  }

  public ExpectedVolume withPruneProtection() {
    return new ExpectedVolume(name, id, state, services, true, claimed, keepsFiles, sharing);
  }

  /**
   * Returns the volume's new state, given what the node found on disk. Any volume with files is
   * accepted, because people restore data by filling a new volume of the old name. The state {@code
   * GIVEN_UP} means that the data was lost and tasks may start without it.
   *
   * @param moved whether a volume of this name was moved away from the host
   * @param inUse whether a running task uses the volume
   */
  public CopyState stateOf(FoundVolume found, boolean moved, boolean inUse) {
    if (found.files() != CopyState.EMPTY) {
      return found.files();
    }
    if (moved && state != CopyState.GIVEN_UP) {
      return CopyState.MOVED;
    }
    if (!state.mayHoldData()) {
      return found.exists() ? CopyState.EMPTY : state;
    }
    // No files are left. A valid ID shows that the directory is still the one that was marked.
    if (!found.validId().isEmpty() && (id.isEmpty() || id.equals(found.id()) || inUse)) {
      return keepsFiles && found.filledWhileIdle() && !inUse ? CopyState.EMPTIED : CopyState.EMPTY;
    }
    if (found.exists() && state == CopyState.UNKNOWN && id.isEmpty()) {
      return CopyState.EMPTY; // No files were ever seen in it.
    }
    // A marker ID starts with its disk's ID. MISSING: the disk is absent, and may come back.
    boolean sameDisk = !found.diskId().isEmpty() && id.startsWith(found.diskId());
    return sameDisk && !id.equals(found.id()) ? CopyState.REMOVED : CopyState.MISSING;
  }
}
