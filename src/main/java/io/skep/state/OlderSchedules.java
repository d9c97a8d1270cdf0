package io.skep.state;

import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.model.Feature;
import io.skep.model.spec.Schedule;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Marks the ambiguous cron schedules that Skep 0.2.0 wrote, so that they keep that release's rule
 * for combining day of month and day of week. {@link Feature#SCHEDULE_DAYS} is the newer rule. An
 * event does not name the release that wrote it, but the swarm's state (the view) before the event
 * shows the swarm's features and the leader's release; the events behind these are never removed.
 */
final class OlderSchedules {
  private OlderSchedules() {}

  /** Returns the service after an event, marked if an old leader has set an ambiguous schedule. */
  static Service markIfAmbiguous(SwarmView view, @Nullable Service before, Service after) {
    if (view.cluster() == null || view.supports(Feature.SCHEDULE_DAYS)) {
      return after;
    }
    Optional<String> previousSchedule =
        Optional.ofNullable(before).flatMap(Service::schedule).map(Schedule::text);
    return after
        .schedule()
        .filter(
            schedule ->
                schedule.isAmbiguous() && !previousSchedule.equals(Optional.of(schedule.text())))
        .filter(_ -> view.nodes().values().stream().noneMatch(node -> isNewerLeader(node.value())))
        .map(after::withOlderSchedule)
        .orElse(after);
  }

  private static boolean isNewerLeader(Node node) {
    ManagerStatus status = node.managerStatus();
    return status != null && status.leader() && node.release().supports(Feature.SCHEDULE_DAYS);
  }
}
