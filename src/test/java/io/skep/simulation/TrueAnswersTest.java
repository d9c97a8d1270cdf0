package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Recorded;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On random histories, the answers about the past are what a {@link Witness} has seen. */
@Tag("integration")
final class TrueAnswersTest {
  @AutoClose private static TimelineServer server;

  @BeforeAll
  static void serve(@TempDir Path folder) throws IOException {
    server = new TimelineServer(folder);
  }

  @Test
  void theAnswersAreTrue() {
    check(10);
  }

  @Test
  @Tag("exhaustive")
  void theAnswersAreTrueInManyHistories() {
    check(100);
  }

  private static void check(int seeds) {
    List<Restore> restores = new ArrayList<>();
    Seeds.check(
        seeds,
        random -> {
          Story story = Story.withEventfulPast(random);
          Witness witness = watched(story);
          witness.check(witness.events(), random);
          witness.checkRetained(random);
          witness.checkReports(story.restores(), server, random);
          restores.addAll(story.restores());
        });
    assertThat(restores).hasSizeGreaterThan(seeds / 2);
  }

  private static Witness watched(Story story) {
    Witness witness = new Witness(story.live());
    story.run();
    return witness;
  }

  @Test
  void theWitnessNoticesALogThatIsReadWrongly() {
    Witness witness = watched(Story.withEventfulPast(Seeds.generator(1)));
    List<UnaryOperator<Object>> defects =
        List.of(
            event ->
                event instanceof ServiceCreated it ? new ServiceCreated(other(it.spec())) : event,
            event -> event instanceof ServiceUpdated it ? new ServiceCreated(it.spec()) : event);
    for (UnaryOperator<Object> defect : defects) {
      List<LoggedEvent> log = witness.events().stream().map(each -> with(each, defect)).toList();
      assertThatThrownBy(() -> witness.check(log, Seeds.generator(1)))
          .isInstanceOf(AssertionError.class);
    }
  }

  private static ServiceSpec other(ServiceSpec spec) {
    return spec.withImage("other:1");
  }

  private static LoggedEvent with(LoggedEvent event, UnaryOperator<Object> defect) {
    return new LoggedEvent(
        event.index(),
        event.persistenceId(),
        new Recorded<>(event.recorded().meta(), defect.apply(event.recorded().event())));
  }
}
