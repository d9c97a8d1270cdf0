package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.Revision.Origin;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.UpdateStatusChanged;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import io.skep.testdata.Specs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** All revisions of a service are found in its events. */
final class RevisionsTest {
  private static final ServiceSpec ONE = Specs.service("web", 1);
  private static final ServiceSpec TWO = Specs.service("web", 2);
  private static final ServiceSpec THREE = Specs.service("web", 3);
  private static final UpdateStatus DONE = new UpdateStatus("completed", null, null, null);
  private static final UpdateStatus BACK = new UpdateStatus("rollback_started", null, null, null);

  @Test
  void eachChangeOfTheSpecIsARevisionAndItsRolloutGoesWithIt() {
    List<Revision> all =
        revisions(new ServiceCreated(ONE), new ServiceUpdated(TWO), new UpdateStatusChanged(DONE));

    assertThat(all).extracting(Revision::number).containsExactly(1L, 2L);
    assertThat(all).extracting(Revision::spec).containsExactly(ONE, TWO);
    assertThat(all).extracting(Revision::origin).containsExactly(Origin.CREATED, Origin.UPDATED);
    assertThat(all).extracting(Revision::rolloutStatus).containsExactly(null, DONE);
    assertThat(all).extracting(Revision::index).containsExactly(10L, 20L);
  }

  @Test
  void aRollbackSaysWhatItWentBackTo() {
    List<Revision> all =
        revisions(
            new ServiceCreated(ONE),
            new ServiceUpdated(TWO),
            new ServiceUpdated(THREE),
            new ServiceRolledBack(ONE, THREE, BACK, null, null, 1L),
            new ServiceRolledBack(THREE, ONE, BACK));

    assertThat(all)
        .extracting(Revision::restoredRevision)
        .containsExactly(null, null, null, 1L, 3L);
    assertThat(all.getLast().spec()).isEqualTo(THREE);
  }

  @Test
  void aRollbackEndsTheRolloutOfTheRevisionBefore() {
    UpdateStatus updating = new UpdateStatus("updating", null, null, null);
    List<Revision> all =
        revisions(
            new ServiceCreated(ONE),
            new ServiceUpdated(TWO),
            new UpdateStatusChanged(updating),
            new ServiceRolledBack(ONE, TWO, BACK),
            new UpdateStatusChanged(DONE));

    assertThat(all).extracting(Revision::rolloutStatus).containsExactly(null, BACK, DONE);
  }

  @Test
  void theRevisionsOfAServiceThatIsGoneAreStillKnown() {
    assertThat(revisions(new ServiceCreated(ONE), new ServiceRemoved())).hasSize(1);
  }

  /** Hundreds of revisions of a large spec do not fit into the heap together. */
  @Test
  void aRevisionIsPassedOnAsSoonAsTheNextOneBegins() {
    Iterator<LoggedEvent> log =
        log(new ServiceCreated(ONE), new ServiceUpdated(TWO), new ServiceUpdated(THREE)).iterator();

    Iterator<Revision> revisions = Revisions.of(Stream.generate(log::next)).iterator();

    assertThat(revisions.next().spec()).isEqualTo(ONE);
    assertThat(log).hasNext();
  }

  private static List<Revision> revisions(ServiceEvent... events) {
    return Revisions.of(log(events).stream()).toList();
  }

  private static List<LoggedEvent> log(ServiceEvent... events) {
    List<LoggedEvent> log = new ArrayList<>();
    for (ServiceEvent event : events) {
      Meta meta =
          new Meta(Instant.EPOCH, Principal.user("root", 0), Cause.command("1", "POST /services"));
      log.add(new LoggedEvent((log.size() + 1) * 10L, "service|s", new Recorded<>(meta, event)));
    }
    return log;
  }
}
