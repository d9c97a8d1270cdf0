package io.skep.model.volume;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.VolumeId;
import io.skep.model.json.DockerJson;

/**
 * The cluster volume that the scheduler has chosen for a mount of a task.
 *
 * @param source the mount's source: the name of a volume, or {@code group:NAME}
 */
@DockerJson
public record TaskVolume(@JsonProperty("ID") VolumeId id, String source, String target) {}
