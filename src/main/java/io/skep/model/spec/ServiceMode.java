package io.skep.model.spec;

import io.skep.model.json.DockerJson;
import org.jspecify.annotations.Nullable;

/** The mode of a service; exactly one of the four is set. */
@DockerJson
public record ServiceMode(
    @Nullable Replicated replicated,
    @Nullable Global global,
    @Nullable ReplicatedJob replicatedJob,
    @Nullable GlobalJob globalJob) {
  /** Returns the name of the mode in filters and stack files. */
  public static String nameOf(@Nullable ServiceMode mode) {
    if (mode == null || mode.replicated() != null) {
      return "replicated";
    }
    if (mode.global() != null) {
      return "global";
    }
    return mode.replicatedJob() != null ? "replicated-job" : "global-job";
  }
}
