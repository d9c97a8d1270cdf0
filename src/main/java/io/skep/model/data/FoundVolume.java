package io.skep.model.data;

/**
 * What a node finds on its disk under the name of a volume.
 *
 * @param files {@code FILLED}, {@code EMPTY} or {@code UNKNOWN}; {@code EMPTY} if it does not exist
 * @param id the ID that is stored beside its files; empty if there is none
 * @param sameDirectory whether its data directory is the one that has got that ID
 * @param sealed whether it was seen with files while no container ran, and no task has run since
 * @param disk the ID of the engine's folder of volumes, with which all IDs given there begin
 */
public record FoundVolume(
    boolean exists,
    CopyState files,
    String id,
    boolean sameDirectory,
    boolean sealed,
    String disk) {

  /** Returns what is found of a volume that has no ID. */
  public static FoundVolume unmarked(boolean exists, CopyState files, String disk) {
    return new FoundVolume(exists, files, "", false, false, disk);
  }

  /** Whether two IDs of volumes were given on different disks; false if one is empty. */
  public static boolean areOfDifferentDisks(String id, String other) {
    return !other.isEmpty() && !other.startsWith(id.substring(0, id.lastIndexOf('-') + 1));
  }

  /** Returns the ID if it belongs to the present data directory; else an empty text. */
  public String validId() {
    return sameDirectory ? id : "";
  }
}
