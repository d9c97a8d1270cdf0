package io.skep.model.volume;

import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How tasks may share a cluster volume, and whether they get a file system or a block device.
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

  @DockerJson
  public record MountVolume(@Nullable String fsType, List<String> mountFlags) {
    public MountVolume {
      mountFlags = mountFlags == null ? List.of() : List.copyOf(mountFlags);
    }
  }

  @DockerJson
  public record BlockVolume() {}

  /** Fills in Swarm's defaults. If both access types are set, the file system wins. */
  public AccessMode {
    scope = scope == null || scope.isEmpty() ? "single" : scope;
    sharing = sharing == null || sharing.isEmpty() ? "none" : sharing;
    blockVolume = mountVolume == null ? blockVolume : null;
  }

  /** Whether the volume is attached to one node at a time. An unshared one is, in any scope. */
  public boolean attachesToOneNode() {
    return !scope.equals("multi") || sharing.equals("none");
  }

  public boolean forbidsWrites() {
    return sharing.equals("readonly");
  }

  /** Whether readers get a separate read-only mount, because only one node may mount to write. */
  public boolean mountsReadersSeparately() {
    return !attachesToOneNode() && sharing.equals("onewriter");
  }

  /** Whether a task still running on an unreachable node would conflict with one elsewhere. */
  public boolean needsFencing() {
    return attachesToOneNode() || sharing.equals("onewriter");
  }

  /** Whether two tasks may use the volume at the same time, given whether each writes. */
  public boolean allowsSharing(boolean writes, boolean otherWrites) {
    return switch (sharing) {
      case "none" -> false;
      case "onewriter" -> !(writes && otherWrites);
      default -> true;
    };
  }
}
