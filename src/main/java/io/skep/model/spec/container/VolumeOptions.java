package io.skep.model.spec.container;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Options of a volume mount. {@link LogDriver} holds the name and options of any driver. */
@DockerJson
public record VolumeOptions(
    @OmitZero boolean noCopy,
    @Nullable Map<String, String> labels,
    @Nullable String subpath,
    @Nullable LogDriver driverConfig) {
  public VolumeOptions {
    labels = Immutable.sorted(labels);
  }
}
