package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The container behind a task.
 *
 * @param remoteVolumes those of {@link LocalVolumes#of} that the engine knows to be elsewhere; null
 *     if there are none
 * @param keptVolumes the {@link AnonymousVolumes} that its slot keeps; null if there are none
 */
@DockerJson
public record ContainerStatus(
    @JsonProperty("ContainerID") @JsonInclude @Nullable String containerId,
    @JsonProperty("PID") long pid,
    long exitCode,
    @Nullable List<String> remoteVolumes,
    @Nullable List<String> keptVolumes) {
  /** Copies the list. */
  public ContainerStatus {
    remoteVolumes = Immutable.list(remoteVolumes);
    keptVolumes = Immutable.list(keptVolumes);
  }

  /** A container without remote volumes. */
  public ContainerStatus(@Nullable String containerId, long pid, long exitCode) {
    this(containerId, pid, exitCode, null, null);
  }
}
