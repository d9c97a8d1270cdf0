package io.skep.model.volume;

import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How tasks may share a volume, and in which form they get it.
 *
 * @param scope {@code single} for one node at a time, or {@code multi}
 * @param sharing {@code none}, {@code readonly}, {@code onewriter} or {@code all}
 */
@DockerJson
public record AccessMode(
    String scope,
    String sharing,
    @Nullable MountVolume mountVolume,
    @Nullable BlockVolume blockVolume) {
  static final List<String> SCOPES = List.of("single", "multi");
  static final List<String> SHARINGS = List.of("none", "readonly", "onewriter", "all");

  /** A file system. */
  @DockerJson
  public record MountVolume(@Nullable String fsType, List<String> mountFlags) {
    /** Copies the list, and takes an absent one as empty. */
    public MountVolume {
      mountFlags = mountFlags == null ? List.of() : List.copyOf(mountFlags);
    }
  }

  /** A raw device. */
  @DockerJson
  public record BlockVolume() {}

  /** Fills in Swarm's defaults. Of both forms, the file system wins. */
  public AccessMode {
    scope = scope == null || scope.isEmpty() ? "single" : scope;
    sharing = sharing == null || sharing.isEmpty() ? "none" : sharing;
    blockVolume = mountVolume == null ? blockVolume : null;
  }

  /** Whether it is attached to one node at a time. A volume for one task is, in any scope. */
  public boolean onOneNode() {
    return !scope.equals("multi") || sharing.equals("none");
  }

  /** Whether no task may write. */
  public boolean onlyReads() {
    return sharing.equals("readonly");
  }

  /** Whether readers get a read-only mount of their own, as only one node may have another. */
  public boolean mountsReadersApart() {
    return !onOneNode() && sharing.equals("onewriter");
  }

  /** Whether a task that a dead node may still run would be in the way of one elsewhere. */
  public boolean needsFencing() {
    return onOneNode() || sharing.equals("onewriter");
  }

  /** Whether two tasks may use it at the same time, given whether each writes. */
  public boolean allows(boolean writes, boolean otherWrites) {
    return switch (sharing) {
      case "none" -> false;
      case "onewriter" -> !(writes && otherWrites);
      default -> true;
    };
  }
}
