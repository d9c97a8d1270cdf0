package io.skep.membership.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.spec.StoppedLabel;
import java.util.List;

/**
 * How many tasks of a service run, as a manager lists it.
 *
 * @param restarts whether its tasks start again however they have ended
 */
public record ServiceCount(
    String name, long running, long desired, boolean restarts, boolean isUpdating) {
  /** Reads the answer to {@code GET /services?status=true}, without jobs and stopped services. */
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

  public boolean isComplete() {
    return running >= desired;
  }

  /**
   * Whether it has the tasks that it had before a node was away, or all that it wants now. A
   * service that lacked tasks before need not gain any.
   */
  public boolean isBack(ServiceCount before) {
    return running >= Math.min(desired, before.running);
  }

  /**
   * Returns what to expect of it when an interrupted run is resumed, and its earlier count is not
   * known: all tasks, unless it may have ended by itself.
   */
  public ServiceCount asIfComplete() {
    return restarts ? new ServiceCount(name, Long.MAX_VALUE, desired, true, isUpdating) : this;
  }
}
