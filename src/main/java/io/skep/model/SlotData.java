package io.skep.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the tasks of a slot have written to local volumes.
 *
 * @param homes one for each volume, the last used first
 * @param move the last time that the slot left data behind; null if it never did
 * @param used the index of the last event at which the slot is known to have had a task
 */
public record SlotData(List<Home> homes, @Nullable Move move, long used) {
  /** That of a slot which has written nothing. */
  public static final SlotData NONE = new SlotData(List.of(), null, 0);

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
   * @param restored whether a rollback that is not complete has made it the home again
   * @param earlier the last few nodes that were its home before, and so have an older copy
   * @param movedFrom the ids and names of the nodes from which moves have brought it here
   */
  public record Home(
      String source,
      String volume,
      NodeId node,
      String hostname,
      String address,
      long writer,
      boolean restored,
      List<NodeId> earlier,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> movedFrom) {
    private static final int MOST_EARLIER = 4;

    /** Copies the lists. */
    public Home {
      earlier = List.copyOf(earlier);
      movedFrom = movedFrom == null ? List.of() : List.copyOf(movedFrom);
    }

    /** Creates the first home of a volume. */
    public Home(
        String source, String volume, NodeId node, String hostname, String address, long writer) {
      this(source, volume, node, hostname, address, writer, false, List.of(), List.of());
    }

    /** Returns the node with its name and address. */
    public DataHost host() {
      return new DataHost(node, hostname, address);
    }

    /** Whether only a label says so: no task of the slot has run with the volume yet. */
    public boolean isNamed() {
      return writer == 0;
    }

    /** Whether a node with another id is on this host. A label names no address. */
    public boolean isOn(@Nullable String otherHostname, @Nullable String otherAddress) {
      return hostname.equals(otherHostname) && (isNamed() || address.equals(otherAddress));
    }

    private Home with(long index, boolean isRestored) {
      return new Home(
          source, volume, node, hostname, address, index, isRestored, earlier, movedFrom);
    }

    /** Returns this home as one to which a move has brought the volume from another. */
    public Home movedFrom(Home old) {
      return new Home(
          source,
          volume,
          node,
          hostname,
          address,
          writer,
          restored,
          earlier,
          List.of(old.node.value(), old.hostname));
    }

    /** Returns this home as the successor of another one of its volume. */
    public Home after(Home old) {
      List<NodeId> others =
          Stream.concat(Stream.of(old.node), old.earlier.stream())
              .filter(each -> !each.equals(node) && !old.isNamed())
              .limit(MOST_EARLIER)
              .toList();
      return new Home(
          source,
          volume,
          node,
          hostname,
          address,
          writer,
          old.restored && old.node.equals(node),
          others,
          old.node.equals(node) ? old.movedFrom : List.of());
    }
  }

  /**
   * The index of an assignment away from the data, or of a return to an older copy, and its node.
   *
   * @param undo the homes before, while the update whose constraints moved the slot may still fail
   */
  public record Move(long index, NodeId to, List<Home> undo) {
    /** Copies the list. */
    public Move {
      undo = List.copyOf(undo);
    }
  }

  /** Returns the homes of these volumes, the last used first. */
  public List<Home> of(Collection<String> sources) {
    return homes.stream().filter(home -> sources.contains(home.source())).toList();
  }

  /** Returns these data with another last move. */
  public SlotData with(@Nullable Move last) {
    return new SlotData(homes, last, used);
  }

  /** Returns these data of a slot that had a task at this index. */
  public SlotData usedAt(long index) {
    return new SlotData(homes, move, Math.max(used, index));
  }

  /** Returns these data with a move that no rollback takes back any more. */
  public SlotData settled() {
    return new SlotData(
        homes.stream().map(home -> home.with(home.writer(), false)).toList(),
        move == null ? null : new Move(move.index(), move.to(), List.of()),
        used);
  }

  /** Returns these data after the rollback with this index. */
  public SlotData rolledBack(long index) {
    if (move == null || move.undo().isEmpty()) {
      return this;
    }
    List<String> sources = move.undo().stream().map(Home::source).toList();
    return new SlotData(
        Stream.concat(
                move.undo().stream().map(home -> home.with(index, true)),
                homes.stream().filter(home -> !sources.contains(home.source())))
            .toList(),
        null,
        used);
  }
}
