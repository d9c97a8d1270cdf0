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
   * A volume that a slot (replica) uses. {@code source} is its name in the spec, which may be a
   * template, and {@code volume} its name on the node.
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

  /** Volumes that move together because slots share them, with their size at planning time. */
  public record Part(Host to, List<Use> uses, long bytes) {
    public Part {
      uses = List.copyOf(uses);
    }

    public List<String> volumes() {
      return uses.stream()
          .filter(use -> !use.hasHostPath())
          .map(Use::volume)
          .distinct()
          .sorted()
          .toList();
    }

    public List<String> slotNames() {
      return uses.stream().map(Use::slotName).distinct().sorted().toList();
    }
  }

  /** A null deadline means the node's default. {@code leaveData} drains even if volumes remain. */
  public record Drain(@Nullable String deadline, boolean leaveData) {}
}
