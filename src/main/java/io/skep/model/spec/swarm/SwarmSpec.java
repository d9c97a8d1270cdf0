package io.skep.model.spec.swarm;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The spec of the swarm, set by the operator. */
@DockerJson
public record SwarmSpec(
    @Nullable String name,
    @JsonInclude @Nullable Map<String, String> labels,
    @Nullable OrchestrationConfig orchestration,
    @Nullable RaftConfig raft,
    @Nullable DispatcherConfig dispatcher,
    @JsonProperty("CAConfig") @Nullable CaConfig caConfig,
    @Nullable TaskDefaults taskDefaults,
    @Nullable EncryptionConfig encryptionConfig) {
  public SwarmSpec {
    labels = Immutable.sortedOrEmpty(labels);
  }

  public SwarmSpec withoutAutoLock() {
    return new SwarmSpec(
        name,
        labels,
        orchestration,
        raft,
        dispatcher,
        caConfig,
        taskDefaults,
        new EncryptionConfig(false));
  }

  /** The validity period of node certificates; 90 days by default. */
  public Duration certificateValidity() {
    return caConfig == null || caConfig.nodeCertExpiry() == 0
        ? Duration.ofDays(90)
        : Duration.ofNanos(caConfig.nodeCertExpiry());
  }

  /** Whether autolock is on, so that managers need the unlock key after a restart. */
  public boolean locksManagers() {
    return encryptionConfig != null && encryptionConfig.autoLockManagers();
  }
}
