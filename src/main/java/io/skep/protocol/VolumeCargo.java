package io.skep.protocol;

import java.util.List;

/**
 * Describes a node-to-node transfer: one copy pass of a move of local volumes to another node. Each
 * pass brings the receiver's staged copy up to date, as rsync does.
 *
 * @param move the ID of the move: 1 to 64 letters and digits
 * @param version the causing event's log index; a pass is refused after one with a higher version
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

  /** Returns the key that a move's passes share; a transfer ends earlier ones with its key. */
  public static String destination(String move) {
    return "move " + move;
  }
}
