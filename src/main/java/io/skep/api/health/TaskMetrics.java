package io.skep.api.health;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.skep.api.service.ServiceStatus;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;

/** The Prometheus metrics of services and their tasks, from a view (the swarm's state). */
final class TaskMetrics {
  private final Histogram scheduling;
  private final Histogram starting;

  TaskMetrics(PrometheusRegistry registry, MetricsSource source) {
    this.scheduling =
        histogram(
            registry,
            "skep_task_scheduling_duration_seconds",
            "Time from the creation of a task to its placement");
    this.starting =
        histogram(
            registry,
            "skep_task_start_duration_seconds",
            "Time from when a task may start until its agent reports it running");
    GaugeWithCallback.builder()
        .name("skep_service_tasks")
        .help("Running and desired tasks of each service, without jobs")
        .labelNames("service", "state")
        .callback(
            sample -> source.managerValues().ifPresent(it -> sampleTaskCounts(it.view(), sample)))
        .register(registry);
    GaugeWithCallback.builder()
        .name("skep_service_health")
        .help("1 if a service is in this state: failing, degraded, changing, healthy or idle")
        .labelNames("service", "state")
        .callback(sample -> source.managerValues().ifPresent(it -> sampleHealth(it.view(), sample)))
        .register(registry);
  }

  private static void sampleHealth(SwarmView view, GaugeWithCallback.Callback sample) {
    Instant now = Instant.now();
    view.services()
        .forEach(
            (id, entry) -> {
              HealthVerdict.State actual = ServiceHealth.of(view, id, now).verdict().state();
              for (HealthVerdict.State state : HealthVerdict.State.values()) {
                sample.call(state == actual ? 1 : 0, entry.value().name(), state.toString());
              }
            });
  }

  private static Histogram histogram(PrometheusRegistry registry, String name, String help) {
    return Histogram.builder()
        .name(name)
        .help(help)
        .withoutExemplars()
        .classicOnly()
        .classicExponentialUpperBounds(0.005, 2, 17)
        .register(registry);
  }

  private static void sampleTaskCounts(SwarmView view, GaugeWithCallback.Callback sample) {
    view.services()
        .forEach(
            (id, entry) -> {
              if (!entry.value().spec().runsToCompletion()) {
                ServiceStatus status = ServiceStatus.of(view, id, entry.value());
                sample.call((double) status.runningTasks(), entry.value().name(), "running");
                sample.call((double) status.desiredTasks(), entry.value().name(), "desired");
              }
            });
  }

  void observe(SwarmView view, LoggedEvent logged) {
    if (logged.recorded().event() instanceof TaskEvent.TaskAssigned) {
      observe(scheduling, view, logged, Task::createdAt);
    } else if (logged.recorded().event() instanceof TaskEvent.TaskStatusChanged changed
        && changed.status().state() == TaskState.RUNNING) {
      observe(
          starting,
          view,
          logged,
          task ->
              logged.recorded().meta().time().equals(task.runningAt())
                  // Count only the first RUNNING report; Instant.MAX skips the others.
                  ? Objects.requireNonNullElse(task.notBefore(), task.createdAt())
                  : Instant.MAX);
    }
  }

  private static void observe(
      Histogram histogram, SwarmView view, LoggedEvent logged, Function<Task, Instant> startTime) {
    Instant end = logged.recorded().meta().time();
    view.task(new TaskId(logged.id()))
        .map(Versioned::value)
        .map(startTime)
        .filter(time -> !time.isAfter(end))
        .ifPresent(time -> histogram.observe(Duration.between(time, end).toMillis() / 1e3));
  }
}
