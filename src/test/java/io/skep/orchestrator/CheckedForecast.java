package io.skep.orchestrator;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceEvent;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Runs a forecast, and compares each of its plans with the one that a manager would make. */
public final class CheckedForecast {
  private CheckedForecast() {}

  /** Returns the outcome; fails at the first plan that differs. */
  public static Forecast.Outcome of(
      SwarmView view, ServiceId id, List<ServiceEvent> change, Meta meta) {
    AtomicLong ours = new AtomicLong();
    AtomicLong theirs = new AtomicLong();
    ServicePlanner manager = new ServicePlanner(() -> new TaskId("t" + theirs.incrementAndGet()));
    StepPlanner checked =
        new StepPlanner(id, () -> new TaskId("t" + ours.incrementAndGet()), Limits.DEFAULT) {
          @Override
          Plan plan(SwarmView present, Instant now) {
            Plan plan = super.plan(present, now);
            Plan expected = manager.plan(present, id, now);
            assertThat(plan.commands()).isEqualTo(expected.commands());
            if (plan.commands().isEmpty()) {
              assertThat(plan.wakeAt()).isEqualTo(expected.wakeAt());
            }
            return plan;
          }
        };
    return Forecast.of(view, id, change, meta, checked, ForecastBudget.UNTIMED);
  }
}
