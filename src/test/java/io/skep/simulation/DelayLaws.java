package io.skep.simulation;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A delay lasts as long as it says: for every plan, the time since something happened is the time
 * that has passed on the {@link Timeline}, however the clock was set and whoever leads.
 */
final class DelayLaws {
  /** A smaller step of the clock is not noticed. */
  private static final Duration UNNOTICED = Duration.ofMillis(1002);

  private record Moment(Instant onTimeline, int steps) {}

  private final Timeline time;
  private final WallClock clock;
  private final Map<String, Map<String, Moment>> moments = new HashMap<>();

  DelayLaws(Timeline time, WallClock clock) {
    this.time = time;
    this.clock = clock;
  }

  /** Notes the times that an event has set. */
  void event(SwarmView before, SwarmView after, LoggedEvent logged) {
    Map<String, Instant> old = times(before, logged);
    Instant now = logged.recorded().meta().time();
    times(after, logged)
        .forEach(
            (name, value) -> {
              if (!Objects.equals(old.get(name), value)) {
                Instant at = time.instant().plus(Duration.between(now, value));
                moments
                    .computeIfAbsent(logged.id(), _ -> new HashMap<>())
                    .put(name, new Moment(at, clock.steps()));
              }
            });
  }

  /** Checks what a plan is given. */
  void check(SwarmView view, Instant now) {
    if (clock.steps() > 0) {
      view.tasks().forEach((id, task) -> check(id.value(), times(task.value()), now));
      view.nodes().forEach((id, node) -> check(id.value(), times(node.value()), now));
      view.services().forEach((id, service) -> check(id.value(), times(service.value()), now));
      view.shared()
          .volumes()
          .all()
          .forEach((id, volume) -> check(id.value(), times(volume.value()), now));
      view.shared()
          .deployments()
          .all()
          .forEach((id, each) -> check(id.value(), times(each.value()), now));
    }
  }

  private void check(String id, Map<String, Instant> times, Instant now) {
    times.forEach(
        (name, value) -> {
          Moment moment = moments.get(id).get(name);
          Duration counted = Duration.between(value, now);
          Duration passed = Duration.between(moment.onTimeline(), time.instant());
          Duration slack = UNNOTICED.multipliedBy(1L + clock.steps() - moment.steps());
          Laws.hold(
              "a delay lasts as long as it says",
              counted.minus(passed).abs().compareTo(slack) <= 0,
              id,
              name,
              counted,
              "ago instead of",
              passed);
        });
  }

  private static Map<String, Instant> times(SwarmView view, LoggedEvent logged) {
    return switch (logged.kind()) {
      case TASK ->
          view.task(new TaskId(logged.id())).map(task -> times(task.value())).orElse(Map.of());
      case NODE ->
          view.node(new NodeId(logged.id())).map(node -> times(node.value())).orElse(Map.of());
      case SERVICE ->
          view.service(new ServiceId(logged.id()))
              .map(each -> times(each.value()))
              .orElse(Map.of());
      case VOLUME ->
          view.shared()
              .volumes()
              .get(new VolumeId(logged.id()))
              .map(DelayLaws::times)
              .orElse(Map.of());
      case DEPLOYMENT ->
          view.shared()
              .deployments()
              .get(new DeploymentId(logged.id()))
              .map(DelayLaws::times)
              .orElse(Map.of());
      default -> Map.of();
    };
  }

  private static Map<String, Instant> times(Task task) {
    Map<String, Instant> times = new HashMap<>();
    put(times, "created", task.createdAt());
    put(times, "updated", task.updatedAt());
    put(times, "due", task.notBefore());
    put(times, "running", task.runningAt());
    put(times, "ended", task.endedAt());
    return times;
  }

  private static Map<String, Instant> times(Node node) {
    Map<String, Instant> times = new HashMap<>();
    put(times, "updated", node.updatedAt());
    put(times, "drained", node.drainedAt());
    return times;
  }

  private static Map<String, Instant> times(Service service) {
    Map<String, Instant> times = new HashMap<>();
    if (service.updateStatus() != null && service.updateStatus().completedAt() == null) {
      put(times, "update started", service.updateStatus().startedAt());
    }
    if (service.canaries() != null) {
      put(times, "canaries started", service.canaries().startedAt());
      put(times, "canaries promoted", service.canaries().promotedAt());
    }
    return times;
  }

  private static Map<String, Instant> times(Volume volume) {
    Map<String, Instant> times = new HashMap<>();
    put(times, "updated", volume.updatedAt());
    volume.attachments().forEach(each -> put(times, "attachment " + each.epoch(), each.since()));
    return times;
  }

  private static Map<String, Instant> times(Deployment deployment) {
    return deployment.state().hasEnded()
        ? Map.of()
        : Map.of("started", deployment.origin().time(), "updated", deployment.updatedAt());
  }

  private static void put(Map<String, Instant> times, String name, @Nullable Instant value) {
    if (value != null) {
      times.put(name, value);
    }
  }
}
