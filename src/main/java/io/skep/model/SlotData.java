package io.skep.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records on which nodes the tasks of a slot (one replica of a service) wrote to local volumes.
 * Indexes refer to the event log.
 *
 * @param homes the location of each volume, most recently used first
 * @param move the last time that the slot left data behind on another node; null if it never did
 * @param used the index of the last event at which the slot is known to have had a task
 */
public record SlotData(List<Home> homes, @Nullable Move move, long used) {
  public static final SlotData NONE = new SlotData(List.of(), null, 0);

  public SlotData {
    homes = List.copyOf(homes);
  }

  /**
   * A volume's home: the node that has its current data. The node's name and address are stored,
   * because the node may be removed.
   *
   * @param source the volume's name in the spec, which may be a template
   * @param volume the volume's name on the node
   * @param writer the index of the event that created the last task that used the volume
   * @param restored whether a rollback that is still in progress made this node the home again
   * @param earlier the last few previous homes, which have an older copy
   * @param movedFrom the IDs and names of the nodes from which the volume was moved here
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
    private static final int MAX_PREVIOUS_NODES = 4;

    public Home {
      earlier = List.copyOf(earlier);
      movedFrom = movedFrom == null ? List.of() : List.copyOf(movedFrom);
    }

    public Home(
        String source, String volume, NodeId node, String hostname, String address, long writer) {
      this(source, volume, node, hostname, address, writer, false, List.of(), List.of());
    }

    public DataHost host() {
      return new DataHost(node, hostname, address);
    }

    /** Whether only a service label names this home, and no task has used the volume yet. */
    public boolean isNamed() {
      return writer == 0;
    }

    /** Whether a node that rejoined with a new ID is this host. A label gives no address. */
    public boolean isSameHost(@Nullable String otherHostname, @Nullable String otherAddress) {
      return hostname.equals(otherHostname) && (isNamed() || address.equals(otherAddress));
    }

    private Home withWriter(long index, boolean isRestored) {
      return new Home(
          source, volume, node, hostname, address, index, isRestored, earlier, movedFrom);
    }

    /** Returns this home, marked as the target of a volume move from {@code origin}. */
    public Home movedFrom(Home origin) {
      return new Home(
          source,
          volume,
          node,
          hostname,
          address,
          writer,
          restored,
          earlier,
          List.of(origin.node.value(), origin.hostname));
    }

    /** Returns this home with the earlier nodes and other history of the volume's last home. */
    public Home inheritFrom(Home previous) {
      List<NodeId> previousNodes =
          Stream.concat(Stream.of(previous.node), previous.earlier.stream())
              .filter(each -> !each.equals(node) && !previous.isNamed())
              .limit(MAX_PREVIOUS_NODES)
              .toList();
      return new Home(
          source,
          volume,
          node,
          hostname,
          address,
          writer,
          previous.restored && previous.node.equals(node),
          previousNodes,
          previous.node.equals(node) ? previous.movedFrom : List.of());
    }
  }

  /**
   * The assignment of the slot to a node that lacks its data or has an older copy. {@code undo} has
   * the previous homes, as long as the update that moved the slot can still roll back.
   */
  public record Move(long index, NodeId to, List<Home> undo) {
    public Move {
      undo = List.copyOf(undo);
    }
  }

  /** Returns the homes of these volumes, most recently used first. */
  public List<Home> homesOf(Collection<String> sources) {
    return homes.stream().filter(home -> sources.contains(home.source())).toList();
  }

  public SlotData withMove(@Nullable Move last) {
    return new SlotData(homes, last, used);
  }

  public SlotData usedAt(long index) {
    return new SlotData(homes, move, Math.max(used, index));
  }

  /** Returns a copy in which the last move is final and can no longer be rolled back. */
  public SlotData withMoveFinal() {
    return new SlotData(
        homes.stream().map(home -> home.withWriter(home.writer(), false)).toList(),
        move == null ? null : new Move(move.index(), move.to(), List.of()),
        used);
  }

  /** Returns a copy with the previous homes restored by the rollback at this event index. */
  public SlotData rolledBack(long index) {
    if (move == null || move.undo().isEmpty()) {
      return this;
    }
    List<String> sources = move.undo().stream().map(Home::source).toList();
    return new SlotData(
        Stream.concat(
                move.undo().stream().map(home -> home.withWriter(index, true)),
                homes.stream().filter(home -> !sources.contains(home.source())))
            .toList(),
        null,
        used);
  }
}
