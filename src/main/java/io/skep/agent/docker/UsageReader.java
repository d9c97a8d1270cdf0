package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.ContainerUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reads containers' CPU and memory usage from cgroup files, or else the engine. Thread-safe. */
final class UsageReader {
  /** The cache size above which entries of removed containers are evicted. */
  private static final int MIN_EVICTION_THRESHOLD = 64;

  private final EngineApi api;
  private final boolean engineIsLocal;
  private final Map<String, ControlGroup> cgroups = new ConcurrentHashMap<>();
  private volatile int evictionThreshold = MIN_EVICTION_THRESHOLD;

  UsageReader(EngineApi api, boolean engineIsLocal) {
    this.api = api;
    this.engineIsLocal = engineIsLocal;
  }

  Optional<ContainerUsage> read(String container) {
    try {
      ControlGroup cached = cgroups.get(container);
      if (cached != null) {
        return Optional.of(cached.read());
      }
      Optional<ControlGroup> found = engineIsLocal ? findCgroup(container) : Optional.empty();
      if (found.isPresent()) {
        ContainerUsage usage = found.get().read();
        cache(container, found.get());
        return Optional.of(usage);
      }
    } catch (IOException unreadable) {
      cgroups.remove(container);
    }
    JsonNode stats =
        api.get("/containers/" + container + "/stats?stream=false&one-shot=true", QueryString.NONE);
    return parseStats(stats);
  }

  private Optional<ControlGroup> findCgroup(String container) throws IOException {
    JsonNode inspected = api.get("/containers/" + container + "/json", QueryString.NONE);
    return ControlGroup.of(
        Path.of("/"), inspected.at("/State/Pid").asLong(), inspected.path("Id").asText(container));
  }

  private void cache(String container, ControlGroup group) {
    cgroups.put(container, group);
    if (cgroups.size() > evictionThreshold) {
      cgroups.values().removeIf(each -> Files.notExists(each.memory()));
      evictionThreshold = MIN_EVICTION_THRESHOLD + 2 * cgroups.size();
    }
  }

  /** Parses the Docker Engine's stats; empty for a stopped container, which has no CPU time. */
  static Optional<ContainerUsage> parseStats(JsonNode stats) {
    long cpuNanos = stats.at("/cpu_stats/cpu_usage/total_usage").asLong();
    JsonNode details = stats.at("/memory_stats/stats");
    long inactive =
        details.path("total_inactive_file").asLong(details.path("inactive_file").asLong());
    long bytes = Math.max(0, stats.at("/memory_stats/usage").asLong() - inactive);
    return cpuNanos == 0
        ? Optional.empty()
        // true marks a sample from the engine's API, which is costly to poll.
        : Optional.of(new ContainerUsage(cpuNanos, bytes, true));
  }
}
