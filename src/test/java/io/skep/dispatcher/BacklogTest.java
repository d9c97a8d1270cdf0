package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The dispatcher is called once for all events that wait, and loses none. */
final class BacklogTest {
  private final FedSwarm swarm = new FedSwarm("n1");
  private final AtomicInteger calls = new AtomicInteger();
  private final Backlog backlog = new Backlog(calls::incrementAndGet);

  private List<LoggedEvent> pass() {
    List<LoggedEvent> events = swarm.unsent();
    backlog.changed(swarm.view(), events);
    swarm.send();
    return events;
  }

  @Test
  void eventsAddUpUntilTheyAreTaken() {
    swarm.service("web", 1, List.of());
    List<LoggedEvent> all = new ArrayList<>(pass());
    swarm.task("t1", "web", "n1");
    all.addAll(pass());

    assertThat(calls).hasValue(1);
    assertThat(backlog.takeAll()).contains(new Backlog.Batch(swarm.view(), all));
    assertThat(backlog.takeAll()).isEmpty();
  }

  @Test
  void aServiceThatNoNodeNeedsWaitsForItsFirstTask() {
    swarm.service("first", 0, List.of());
    pass();
    backlog.takeAll();
    swarm.service("web", 0, List.of());
    List<LoggedEvent> created = pass();
    assertThat(calls).hasValue(1);

    swarm.task("t1", "web", "n1");
    pass();

    assertThat(calls).hasValue(2);
    assertThat(backlog.takeAll().orElseThrow().events()).containsAll(created);
  }

  @Test
  void theRemovalOfTheLastPortIsNotLeftWaiting() {
    swarm.service("web", 1, List.of());
    pass();
    backlog.takeAll();

    swarm.in(world -> world.service("web", new ServiceCommand.RemoveService()));
    pass();

    assertThat(calls).hasValue(2);
  }
}
