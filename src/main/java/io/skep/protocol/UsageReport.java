package io.skep.protocol;

import java.util.List;

/**
 * The CPU and memory usage of a node's tasks over time; the response to {@link
 * AgentQuestion.ReadUsage}.
 *
 * @param total the sum over all requested tasks, including those without their own series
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
   * A value for each time step, or -1 if nothing was measured in that step.
   *
   * @param microCpus the average, in millionths of a core
   * @param memory the peak, in bytes
   */
  public record Points(List<Long> microCpus, List<Long> memory) {
    public Points {
      microCpus = List.copyOf(microCpus);
      memory = List.copyOf(memory);
    }
  }
}
