package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.HistoryVisibility;
import io.skep.access.Rights;
import io.skep.access.Rule;
import io.skep.entity.data.DataEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Cause;
import io.skep.model.DataHost;
import io.skep.model.NodeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.testdata.MemoryLog;
import io.skep.testdata.Specs;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A team sees what happened to the local volumes of its own services, and of no others. */
final class EventVisibilityTest {
  private static final Cause COMMAND = Cause.command("r1", "test");
  private static final String ALL = "read:service";
  private static final String TEAM_A = "read:service:team=a";
  private static final String TEAM_B = "read:service:team=b";

  private final MemoryLog log = new MemoryLog();

  @BeforeEach
  void createServices() {
    log.write("service|s1", new ServiceCreated(service("db", "a")), COMMAND);
    log.write("service|s2", new ServiceCreated(service("backup", "a")), COMMAND);
    log.write("service|s3", new ServiceCreated(service("shop", "b")), COMMAND);
  }

  @Test
  void aReaderNeedsTheRightForEachServiceOfTheVolume() {
    assertThat(readers(volumeEvent("db"))).containsExactly(ALL, TEAM_A);
    assertThat(readers(volumeEvent("db", "backup"))).containsExactly(ALL, TEAM_A);
    assertThat(readers(volumeEvent("db", "shop"))).containsExactly(ALL);
    assertThat(readers(volumeEvent("unknown", "db"))).containsExactly(ALL);
    assertThat(readers(volumeEvent())).containsExactly(ALL);
  }

  @Test
  void theLabelsAtTheTimeOfTheEventDecide() {
    long before = volumeEvent("db");
    log.write("service|s1", new ServiceUpdated(service("db", "b")), COMMAND);
    assertThat(readers(before)).containsExactly(ALL, TEAM_A);
    assertThat(readers(volumeEvent("db"))).containsExactly(ALL, TEAM_B);
  }

  @Test
  void aLaterServiceOfTheSameNameGivesNoRight() {
    long before = volumeEvent("db");
    log.write("service|s1", new ServiceRemoved(), COMMAND);
    log.write("service|s4", new ServiceCreated(service("db", "b")), COMMAND);
    assertThat(readers(before)).containsExactly(ALL);
  }

  private static ServiceSpec service(String name, String team) {
    return Specs.service(name, 1).withLabel("team", team);
  }

  private long volumeEvent(String... services) {
    DataHost host = new DataHost(new NodeId("n1"), "m1", "10.0.0.1");
    var target = new DataEvent.Target("rows", host, List.of(services), 0);
    return log.write("data|" + log.lastIndex(), new DataEvent.VolumeGivenUp(target, true), COMMAND);
  }

  private Stream<String> readers(long index) {
    EventHistory history = new EventHistory(log);
    return Stream.of(ALL, TEAM_A, TEAM_B)
        .filter(
            rule ->
                new EventVisibility(
                        new HistoryVisibility("alice", new Rights(List.of(Rule.parse(rule)))),
                        history::eventsOf,
                        log.view()::current)
                    .canSee(history.get(index).orElseThrow()));
  }
}
