package io.skep.protocol;

import java.util.List;

/**
 * The answer to {@link AgentQuestion.ReadUsage}.
 *
 * @param total of all tasks that were asked about, also those without a series
 */
public record UsageReport(List<Series> series, Points total) implements AgentAnswer {
  /** Copies the list. */
  public UsageReport {
    series = List.copyOf(series);
  }

  /**
   * What a slot or a service has used.
   *
   * @param service empty for all that were not named
   * @param task the newest of a slot; empty for a service
   */
  public record Series(String service, long slot, String task, Points points) {}

  /**
   * A value for each step, or -1 if nothing was measured in it.
   *
   * @param microCpus the average, in millionths of a core
   * @param memory the most, in bytes
   */
  public record Points(List<Long> microCpus, List<Long> memory) {
    /** Copies the lists. */
    public Points {
      microCpus = List.copyOf(microCpus);
      memory = List.copyOf(memory);
    }
  }
}
