package io.skep.model.data;

/**
 * The result of inspecting a local volume on a node's disk.
 *
 * @param files {@code FILLED}, {@code EMPTY} or {@code UNKNOWN}; {@code EMPTY} if it does not exist
 * @param id the marker ID that Skep stores next to the volume's files; empty if there is none
 * @param sameDirectory whether the data directory is still the one that was given that ID
 * @param filledWhileIdle whether it was seen with files while no container ran, and no task has run
 *     since
 * @param diskId the ID of Docker's volumes directory, a prefix of all marker IDs assigned there
 */
public record FoundVolume(
    boolean exists,
    CopyState files,
    String id,
    boolean sameDirectory,
    boolean filledWhileIdle,
    String diskId) {

  public static FoundVolume unmarked(boolean exists, CopyState files, String diskId) {
    return new FoundVolume(exists, files, "", false, false, diskId);
  }

  /** Whether two marker IDs were assigned on different disks; false if either is empty. */
  public static boolean areOfDifferentDisks(String id, String other) {
    return !other.isEmpty() && !other.startsWith(id.substring(0, id.lastIndexOf('-') + 1));
  }

  /** Returns the marker ID if it belongs to the current data directory; else an empty string. */
  public String validId() {
    return sameDirectory ? id : "";
  }
}
