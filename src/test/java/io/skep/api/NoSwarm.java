package io.skep.api;

import io.skep.api.health.MetricsSource;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** The metrics of a node outside a swarm. */
public final class NoSwarm implements MetricsSource {
  @Override
  public Optional<ManagerValues> managerValues() {
    return Optional.empty();
  }

  @Override
  public Map<String, Instant> certificates() {
    return Map.of();
  }

  @Override
  public long networkRepairs() {
    return 0;
  }
}
