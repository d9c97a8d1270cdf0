package io.skep.scheduler;

import io.skep.model.spec.Placement;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Accepts nodes with a platform that the image supports; if the spec names none, all nodes. */
record PlatformFilter(List<Platform> platforms) implements Filter {
  static PlatformFilter of(@Nullable Placement placement) {
    List<Platform> platforms = placement == null ? null : placement.platforms();
    return new PlatformFilter(platforms == null ? List.of() : platforms);
  }

  @Override
  public String name() {
    return "platform";
  }

  @Override
  public boolean isRelevant() {
    return !platforms.isEmpty();
  }

  @Override
  public boolean check(NodeInfo node) {
    NodeDescription description = node.node().description();
    Platform actual = description == null ? null : description.platform();
    return actual != null && platforms.stream().anyMatch(supported -> supported.matches(actual));
  }

  @Override
  public String explain(int nodes) {
    return Filter.onNodes("unsupported platform", nodes);
  }
}
