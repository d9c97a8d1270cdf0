package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a task's container.
 *
 * @param remoteVolumes the volumes that look local in the spec ({@link LocalVolumes#writable}), but
 *     that the engine knows to be stored elsewhere; null if there are none
 * @param keptVolumes the anonymous volumes that are retained for the replica's next task, or null
 */
@DockerJson
public record ContainerStatus(
    @JsonProperty("ContainerID") @JsonInclude @Nullable String containerId,
    @JsonProperty("PID") long pid,
    long exitCode,
    @Nullable List<String> remoteVolumes,
    @Nullable List<String> keptVolumes) {
  public ContainerStatus {
    remoteVolumes = Immutable.list(remoteVolumes);
    keptVolumes = Immutable.list(keptVolumes);
  }

  public ContainerStatus(@Nullable String containerId, long pid, long exitCode) {
    this(containerId, pid, exitCode, null, null);
  }
}
