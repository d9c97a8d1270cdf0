package io.skep.protocol;

import java.util.List;

/**
 * One copy pass of a move of local volumes to another node. Each pass brings the receiver's staged
 * copy up to date, as rsync does.
 *
 * @param move the id of the move: 1 to 64 letters and digits
 * @param version the log index of the causing event; no pass runs after a later one of its move
 * @param last whether the copy must be exact and synced to disk afterwards. Such a pass fails if a
 *     container that can write to one of the volumes runs on the sender.
 */
public record VolumeCargo(String move, long version, List<String> volumes, boolean last)
    implements Cargo {
  public VolumeCargo {
    volumes = List.copyOf(volumes);
  }

  @Override
  public String destination() {
    return destination(move);
  }

  /** Returns the destination key that all passes of a move share. */
  public static String destination(String move) {
    return "move " + move;
  }
}
