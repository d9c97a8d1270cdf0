package io.skep.entity.move;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a move is to do.
 *
 * @param parts carried out one after the other
 * @param drain null unless the node is drained once all parts have moved
 */
public record MoveSpec(Host from, List<Part> parts, @Nullable Drain drain) {
  /** The most volumes that one move takes. */
  public static final int MOST_VOLUMES = 500;

  /** Copies the list. */
  public MoveSpec {
    parts = List.copyOf(parts);
  }

  /** Returns the names by which people know the move: its old node, its services and slots. */
  public Set<String> names() {
    return Stream.concat(
            Stream.of(from.hostname()),
            parts.stream()
                .flatMap(part -> part.uses().stream())
                .flatMap(use -> Stream.of(use.service(), use.slotName())))
        .collect(Collectors.toSet());
  }

  /** A node. Its name and address are kept, as its host may join again with another id. */
  public record Host(NodeId id, String hostname, String address) {}

  /**
   * A volume of a slot.
   *
   * @param source the name of the volume in the spec, which may be a template
   * @param volume its name on the node
   */
  public record Use(String service, long slot, String source, String volume) {
    /** Whether it is a path of the host instead. That is not copied, but ties the slot too. */
    public boolean hasPath() {
      return volume.startsWith("/");
    }

    /** Returns the slot, such as {@code db.1}. */
    public String slotName() {
      return slot == 0 ? service : service + "." + slot;
    }
  }

  /**
   * Volumes that move together, as slots share them.
   *
   * @param bytes their size when the move was planned
   */
  public record Part(Host to, List<Use> uses, long bytes) {
    /** Copies the list. */
    public Part {
      uses = List.copyOf(uses);
    }

    /** Returns the names of the volumes, sorted. */
    public List<String> volumes() {
      return uses.stream()
          .filter(use -> !use.hasPath())
          .map(Use::volume)
          .distinct()
          .sorted()
          .toList();
    }

    /** Returns the names of the slots, sorted. */
    public List<String> slotNames() {
      return uses.stream().map(Use::slotName).distinct().sorted().toList();
    }
  }

  /**
   * How the node is drained.
   *
   * @param deadline null for the node's usual one
   * @param leaveData whether to drain although slots still have data there
   */
  public record Drain(@Nullable String deadline, boolean leaveData) {}
}
