package io.skep.model;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where the tasks of a slot have written to local volumes.
 *
 * @param homes one for each volume, the last used first
 * @param move the last time that the slot left data behind; null if it never did
 */
public record SlotData(List<Home> homes, @Nullable Move move) {
  /** That of a slot which has written nothing. */
  public static final SlotData NONE = new SlotData(List.of(), null);

  /** Copies the list. */
  public SlotData {
    homes = List.copyOf(homes);
  }

  /**
   * The node that has a volume. Its name and address are kept, as the node may be removed.
   *
   * @param source the name of the volume in the spec, which may be a template
   * @param volume its name on the node
   * @param writer the index of the event that created the last task that used it
   */
  public record Home(
      String source, String volume, NodeId node, String hostname, String address, long writer) {}

  /** The index of an assignment away from the data, and its node. */
  public record Move(long index, NodeId to) {}

  /** Returns the homes of these volumes, the last used first. */
  public List<Home> of(Collection<String> sources) {
    return homes.stream().filter(home -> sources.contains(home.source())).toList();
  }
}
