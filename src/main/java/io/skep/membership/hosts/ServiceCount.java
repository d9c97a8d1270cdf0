package io.skep.membership.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.StoppedLabel;
import java.util.List;

/** A service's running and desired task counts, compared before and after a node's downtime. */
public record ServiceCount(
    String name, long running, long desired, boolean alwaysRestarts, boolean isUpdating) {
  /** Parses the response to {@code GET /services?status=true}; skips jobs and stopped services. */
  public static List<ServiceCount> of(JsonNode services) {
    return services
        .valueStream()
        .filter(it -> it.at("/Spec/Mode").has("Replicated") || it.at("/Spec/Mode").has("Global"))
        .filter(it -> !it.at("/Spec/Labels").path(StoppedLabel.LABEL).asBoolean())
        .map(
            it ->
                new ServiceCount(
                    it.at("/Spec/Name").asText(),
                    it.at("/ServiceStatus/RunningTasks").asLong(),
                    it.at("/ServiceStatus/DesiredTasks").asLong(),
                    it.at("/Spec/TaskTemplate/RestartPolicy/Condition")
                        .asText("any")
                        .matches("|any"),
                    it.at("/UpdateStatus/State").asText().matches("updating|rollback_started")))
        .toList();
  }

  public boolean runsAllTasks() {
    return running >= desired;
  }

  /** Whether as many tasks run as before the node's downtime, or all that are now desired. */
  public boolean hasRecovered(ServiceCount before) {
    return running >= Math.min(desired, before.running);
  }

  /**
   * Returns the count to wait for if the one from before the downtime was lost, as by an interrupt:
   * all desired tasks, or the current count if tasks may have ended without being restarted.
   */
  public ServiceCount assumedBaseline() {
    return alwaysRestarts
        ? new ServiceCount(name, Long.MAX_VALUE, desired, true, isUpdating)
        : this;
  }
}
