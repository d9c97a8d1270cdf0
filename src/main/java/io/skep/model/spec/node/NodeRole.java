package io.skep.model.spec.node;

import io.skep.model.json.ApiString;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The role of a node. Its spec holds the desired role, and its certificate the current one. */
public enum NodeRole implements ApiString {
  WORKER("worker"),
  /** Also has the swarm's log and keys, and votes in the Raft group. */
  MANAGER("manager");

  private final String text;

  NodeRole(String text) {
    this.text = text;
  }

  /** Returns the organizational unit (OU) in certificates of this role, as in SwarmKit. */
  public String organizationalUnit() {
    return "swarm-" + text;
  }

  /** Parses the role in a node spec; anything but {@code manager} is a worker. */
  public static NodeRole of(@Nullable String text) {
    return MANAGER.is(text) ? MANAGER : WORKER;
  }

  /** Returns the role for the organizational unit of a certificate; empty if it is unknown. */
  public static Optional<NodeRole> fromOrganizationalUnit(String unit) {
    return Arrays.stream(values())
        .filter(role -> role.organizationalUnit().equals(unit))
        .findFirst();
  }

  @Override
  public String toString() {
    return text;
  }
}
