package io.skep.automation;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import java.util.List;

/**
 * Asks for the load of a service.
 *
 * @param number counts the questions of an autoscaler
 * @param revision that of the service when it was asked
 * @param running how many of its tasks ran then
 * @param sample the running tasks to measure; none if neither CPU nor memory has a target
 * @param query the PromQL query; empty if there is none
 */
public record LoadQuestion(
    long number, ServiceId id, long revision, int running, List<TaskId> sample, String query) {
  /** Copies the list. */
  public LoadQuestion {
    sample = List.copyOf(sample);
  }
}
