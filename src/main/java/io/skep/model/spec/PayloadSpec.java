package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.spec.container.LogDriver;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The spec of a secret or a config without its payload (content), which is stored separately and
 * encrypted. {@link LogDriver} is used for its shape: a name and options.
 *
 * @param driver the driver that supplies the payload of a secret; always null for a config
 * @param templating the template language of the payload, which is expanded on the node
 */
@DockerJson
public record PayloadSpec(
    @Nullable String name,
    @JsonInclude @Nullable Map<String, String> labels,
    @Nullable LogDriver driver,
    @Nullable LogDriver templating) {
  /** Label of a later version of a secret or config, made by a deployment: the original's name. */
  public static final String VERSION_OF_LABEL = "io.skep.version-of";

  public PayloadSpec {
    labels = Immutable.sortedOrEmpty(labels);
  }

  /** Whether a driver supplies the payload, so that the stored one is never used. */
  public boolean hasDriver() {
    return driver != null;
  }

  public PayloadSpec withLabels(@Nullable Map<String, String> newLabels) {
    return new PayloadSpec(name, newLabels, driver, templating);
  }
}
