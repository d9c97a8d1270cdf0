package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import io.skep.model.spec.node.Platform;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The nodes on which tasks may run, or preferably run. */
@DockerJson
public record Placement(
    @Nullable List<String> constraints,
    @Nullable List<PlacementPreference> preferences,
    @OmitZero long maxReplicas,
    @Nullable List<Platform> platforms) {
  public Placement {
    constraints = Immutable.list(constraints);
    preferences = Immutable.list(preferences);
    platforms = Immutable.list(platforms);
  }
}
