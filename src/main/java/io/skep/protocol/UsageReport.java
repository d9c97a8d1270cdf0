package io.skep.protocol;

import java.util.List;

/**
 * The CPU and memory usage of a node's tasks over time, as {@link AgentQuestion.ReadUsage} requests
 * it. The total covers all requested tasks, also those without their own series.
 */
public record UsageReport(List<Series> series, Points total) implements AgentAnswer {
  public UsageReport {
    series = List.copyOf(series);
  }

  /**
   * The usage of a service (empty for the sum of those that the request did not name), or of one of
   * its slots (replicas). {@code task} is the slot's newest task; empty for a whole service.
   */
  public record Series(String service, long slot, String task, Points points) {}

  /** Per time step: average CPU in millionths of a core, and peak bytes; -1 if not measured. */
  public record Points(List<Long> microCpus, List<Long> memory) {
    public Points {
      microCpus = List.copyOf(microCpus);
      memory = List.copyOf(memory);
    }
  }
}
