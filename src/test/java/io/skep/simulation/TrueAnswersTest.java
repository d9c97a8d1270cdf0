package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Recorded;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Seeds;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On random histories, the answers about the past are what a {@link Witness} has seen. */
final class TrueAnswersTest {
  @Test
  void theAnswersAreTrue() {
    Seeds.check(10, TrueAnswersTest::check);
  }

  @Test
  @Tag("exhaustive")
  void theAnswersAreTrueInManyHistories() {
    Seeds.check(100, TrueAnswersTest::check);
  }

  private static void check(RandomGenerator random) {
    Witness witness = watched(random);
    witness.check(witness.events(), random);
    witness.checkRetained(random);
  }

  private static Witness watched(RandomGenerator random) {
    Story story = new Story(random, 0).reusingNames();
    Witness witness = new Witness(story.live());
    story.run();
    return witness;
  }

  @Test
  void theWitnessNoticesALogThatIsReadWrongly() {
    Witness witness = watched(Seeds.generator(1));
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
