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
   * The usage of one service, or of one of its slots (replica positions).
   *
   * @param service empty for the sum of all services that the request did not name
   * @param task the newest task of the slot; empty for a whole service
   */
  public record Series(String service, long slot, String task, Points points) {}

  /**
   * For each time step, the average CPU use in millionths of a core and the peak memory in bytes;
   * -1 if nothing was measured in that step.
   */
  public record Points(List<Long> microCpus, List<Long> memory) {
    public Points {
      microCpus = List.copyOf(microCpus);
      memory = List.copyOf(memory);
    }
  }
}
