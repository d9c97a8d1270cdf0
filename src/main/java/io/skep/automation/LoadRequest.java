package io.skep.automation;

import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import java.util.List;

/**
 * The autoscaler's request to measure the load of a service.
 *
 * @param number the request's sequence number within its {@link Autoscaler}
 * @param revision the service's revision at the time of the request
 * @param running how many of the service's tasks were running at that time
 * @param sample the running tasks to measure; empty if neither CPU nor memory has a target
 * @param query the PromQL query; empty if there is none
 */
public record LoadRequest(
    long number, ServiceId id, long revision, int running, List<TaskId> sample, String query) {
  public LoadRequest {
    sample = List.copyOf(sample);
  }
}
