package io.skep.model.data;

import java.util.List;

/**
 * A node's answer about an {@link ExpectedVolume}.
 *
 * @param id the ID of the volume that it has under that name; empty if there is none
 * @param inUse whether a container runs with it
 * @param secondWriters the containers that run the same program on it at once
 */
public record VolumeFinding(
    String name,
    boolean exists,
    String id,
    CopyState state,
    String movedTo,
    boolean inUse,
    List<String> secondWriters) {
  /** How many second writers are named. */
  public static final int MAX_SECOND_WRITERS = 10;

  /** Copies the list. */
  public VolumeFinding {
    secondWriters = List.copyOf(secondWriters);
  }
}
