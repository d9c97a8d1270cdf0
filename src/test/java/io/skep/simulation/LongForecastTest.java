package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateDeadline;
import io.skep.orchestrator.CheckedForecast;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A forecast of many steps makes the managers' plans, at a cost that grows with the steps only. */
@Tag("integration")
final class LongForecastTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int SEEDS = Integer.getInteger("skep.forecast.seeds", 8);

  private final IdSource ids = new IdSource(new Random(1));

  @Test
  void inAnyStateOfASimulationEachPlanIsThatOfTheManagers() {
    int moves = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Story story = new Story(Seeds.generator(seed), Simulate.STEPS);
      story.run();
      Random random = new Random(seed);
      SwarmView view = SwarmView.empty();
      for (LoggedEvent event : story.log()) {
        view = view.apply(event);
        if (random.nextInt(story.log().size()) < 6) {
          Meta meta = meta(event.recorded().meta().time());
          for (ServiceId id : new TreeMap<>(view.serviceNames()).values()) {
            ServiceSpec next = changed(view.service(id).orElseThrow().value().spec(), random);
            moves += CheckedForecast.of(view, id, List.of(), meta).actions().size();
            moves +=
                CheckedForecast.of(view, id, List.of(new ServiceUpdated(next)), meta)
                    .actions()
                    .size();
          }
        }
      }
    }
    assertThat(moves).isGreaterThan(300);
  }

  private static ServiceSpec changed(ServiceSpec spec, Random random) {
    Specs other =
        Specs.replicated("other", random.nextInt(14))
            .image("other:" + random.nextInt())
            .reserving(random.nextInt(3) * 1_000_000_000L, 0);
    if (random.nextInt(5) == 0) {
      other = other.constraints("node.labels.none==1");
    }
    UpdateConfig config =
        new UpdateConfig(
            random.nextInt(4),
            random.nextInt(3) * 7L * SECOND,
            List.of("pause", "continue", "rollback").get(random.nextInt(3)),
            SECOND,
            random.nextInt(3) * 0.3f,
            random.nextBoolean() ? "start-first" : "stop-first");
    boolean scales = spec.replicas().isPresent() && random.nextBoolean();
    ServiceSpec next =
        new ServiceSpec(
            spec.name(),
            spec.labels(),
            other.task(),
            scales ? other.mode() : spec.mode(),
            config,
            spec.rollbackConfig(),
            spec.networks(),
            spec.endpointSpec());
    return random.nextInt(3) == 0 ? next.withLabel(UpdateDeadline.LABEL, "20s") : next;
  }

  enum Kind {
    STOP_FIRST(size -> Specs.replicated("web", size).update(config(0, "stop-first"))),
    START_FIRST_WITH_DELAY(size -> Specs.replicated("web", size).update(config(5, "start-first"))),
    WITHOUT_A_NODE(
        size ->
            Specs.replicated("web", size)
                .update(config(0, "stop-first"))
                .constraints("node.labels.none==1")),
    GLOBAL(size -> Specs.global("web").update(config(0, "stop-first"))),
    JOB(size -> Specs.job("web", 1, size));

    @SuppressWarnings("ImmutableEnumChecker")
    final LongFunction<Specs> specs;

    Kind(LongFunction<Specs> specs) {
      this.specs = specs;
    }
  }

  private static UpdateConfig config(long delay, String order) {
    return new UpdateConfig(1, delay * SECOND, "pause", SECOND, 0, order);
  }

  /** Allocated memory stands for the work, as it does not depend on the load of the machine. */
  @ParameterizedTest
  @EnumSource
  void tenTimesTheTasksTakeAboutTenTimesTheWork(Kind kind) {
    allocatedByUpdate(kind, 5);
    long usual = allocatedByUpdate(kind, 50);
    assertThat(allocatedByUpdate(kind, 500)).isLessThan(20 * usual);
  }

  private long allocatedByUpdate(Kind kind, int size) {
    Simulation swarm = new Simulation(Seeds.generator(1));
    for (int node = 0; node < (kind == Kind.GLOBAL ? size : 3); node++) {
      swarm.join("n" + node, 4, Map.of());
    }
    Specs specs = kind.specs.apply(size);
    ServiceId id = new ServiceId(ids.next());
    SwarmView view =
        forecast(swarm.view(), id, new ServiceCreated(specs.build()), swarm.clock().instant())
            .finalView();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    Forecast.Outcome outcome =
        forecast(
            view,
            id,
            new ServiceUpdated(specs.image("web:2").build()),
            swarm.clock().instant().plusSeconds(60));
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(outcome.converged()).isTrue();
    assertThat(outcome.finalView().tasksOf(id)).hasSize(2 * size);
    return allocated;
  }

  private Forecast.Outcome forecast(
      SwarmView view, ServiceId id, ServiceEvent change, Instant now) {
    return Forecast.of(
        view, id, List.of(change), meta(now), () -> new TaskId(ids.next()), ForecastBudget.UNTIMED);
  }

  private static Meta meta(Instant now) {
    return new Meta(now, Principal.user("root", 0), Cause.command("1", "a dry run"));
  }
}
