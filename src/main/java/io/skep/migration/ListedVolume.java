package io.skep.migration;

import java.util.List;

/**
 * The copy of a local volume that its service uses, as {@code GET /skep/v1/data} lists it. {@code
 * problem} is empty, or says what is wrong, such as a task that started after the data was lost.
 */
public record ListedVolume(
    String name,
    Node node,
    String state,
    String problem,
    List<User> users,
    List<OldCopy> oldCopies) {
  /** The node that has a copy; its name is the host name. */
  public record Node(String name) {}

  /** A slot (replica of a service) that mounts the volume. */
  public record User(String service, long slot) {}

  /** An earlier copy; {@code left} if the slot restarted without it, a loss not yet accepted. */
  public record OldCopy(Node node, boolean left) {}

  boolean hasOldCopyOn(String host) {
    return oldCopies.stream().anyMatch(copy -> copy.node().name().equals(host));
  }

  /** Whether the node no longer has the files: they were deleted or moved, or the disk is gone. */
  boolean isLost() {
    return state.matches("missing|removed|emptied|moved");
  }
}
