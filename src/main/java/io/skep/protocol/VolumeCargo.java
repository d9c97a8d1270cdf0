package io.skep.protocol;

import java.util.List;

/**
 * One pass of a move: brings the receiver's staged copy of local volumes up to date.
 *
 * @param move the id of the move: 1 to 64 letters and digits
 * @param version the index of the event behind the pass; none runs after a later one of its move
 * @param last whether the copy must be exact and on the disk afterwards. Such a pass fails if a
 *     container that can write to one of the volumes runs on the sender.
 */
public record VolumeCargo(String move, long version, List<String> volumes, boolean last)
    implements Cargo {
  /** Copies the list. */
  public VolumeCargo {
    volumes = List.copyOf(volumes);
  }

  @Override
  public String place() {
    return place(move);
  }

  /** Returns the place of the passes of a move. */
  public static String place(String move) {
    return "move " + move;
  }
}
