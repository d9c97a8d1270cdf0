package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A network that the tasks of a service are attached to. */
@DockerJson
public record NetworkAttachment(
    @Nullable String target,
    @Nullable List<String> aliases,
    @Nullable Map<String, String> driverOpts) {
  public NetworkAttachment {
    aliases = Immutable.list(aliases);
    driverOpts = Immutable.sorted(driverOpts);
  }
}
