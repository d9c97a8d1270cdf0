package io.skep.model.data;

import java.util.List;

/**
 * A node's report on the actual state of a local volume that the leader expects it to have.
 *
 * @param id the marker ID stored next to the volume's files; empty if there is none
 * @param movedTo the host that the files were moved to; empty if they were not
 * @param inUse whether a running container uses the volume
 * @param secondWriters the containers that run the same program on the volume concurrently
 */
public record VolumeFinding(
    String name,
    boolean exists,
    String id,
    CopyState state,
    String movedTo,
    boolean inUse,
    List<String> secondWriters) {
  public static final int MAX_SECOND_WRITERS = 10;

  public VolumeFinding {
    secondWriters = List.copyOf(secondWriters);
  }
}
