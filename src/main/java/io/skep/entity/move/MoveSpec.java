package io.skep.entity.move;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The plan of a move, which transfers local volumes from one node to others.
 *
 * @param parts moved one after the other
 * @param drain null unless the source node is to be drained once all parts have moved
 */
public record MoveSpec(Host from, List<Part> parts, @Nullable Drain drain) {
  public static final int MAX_VOLUMES = 500;

  public MoveSpec {
    parts = List.copyOf(parts);
  }

  /** Returns the names that users can refer to the move by: source host, services and slots. */
  public Set<String> names() {
    return Stream.concat(
            Stream.of(from.hostname()),
            parts.stream()
                .flatMap(part -> part.uses().stream())
                .flatMap(use -> Stream.of(use.service(), use.slotName())))
        .collect(Collectors.toSet());
  }

  /** A node. Its name and address are stored because the host may rejoin with another id. */
  public record Host(NodeId id, String hostname, String address) {}

  /**
   * A volume of a slot.
   *
   * @param source the name of the volume in the spec, which may be a template
   * @param volume its name on the node
   */
  public record Use(String service, long slot, String source, String volume) {
    /** Whether this is a host path, which is not copied but also ties the slot to its node. */
    public boolean hasHostPath() {
      return volume.startsWith("/");
    }

    /** Returns the slot's name, such as {@code db.1}. */
    public String slotName() {
      return slot == 0 ? service : service + "." + slot;
    }
  }

  /**
   * Volumes that move together because slots share them.
   *
   * @param bytes their size when the move was planned
   */
  public record Part(Host to, List<Use> uses, long bytes) {
    public Part {
      uses = List.copyOf(uses);
    }

    /** Returns the names of the volumes, sorted. */
    public List<String> volumes() {
      return uses.stream()
          .filter(use -> !use.hasHostPath())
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
   * @param deadline null for the node's default deadline
   * @param leaveData whether to drain although slots still have data there
   */
  public record Drain(@Nullable String deadline, boolean leaveData) {}
}
