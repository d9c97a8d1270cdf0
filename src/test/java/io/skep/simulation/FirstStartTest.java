package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.spec.container.Mount;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service that moves in starts beside its data, and after the services that it needs. */
final class FirstStartTest extends LawBench {
  private static final Mount DATA = Specs.volume("data");
  private static final Duration PAST_THE_DATA_WAIT = Duration.ofMinutes(20);

  private final NodeId n1 = swarm.join("n1", 8, Map.of());

  @BeforeEach
  void createTheSwarm() {
    swarm
        .commands()
        .cluster(Administrator.initialization("swarm", Release.CURRENT.format()), swarm.user());
  }

  private static ServiceSpec db(long replicas, Mount mount, String hosts) {
    return Specs.replicated("db", replicas).mounting(mount).withLabel(DataHosts.LABEL, hosts);
  }

  private String error(ServiceId id) {
    return swarm.tasks(id).getLast().status().err();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlotWaitsForItsHostAlsoWhenTheLabelIsGone(boolean bind) {
    ServiceSpec spec = db(1, bind ? Mount.bind("/srv/db", "/data", false) : DATA, "n2");
    ServiceId db = swarm.create(spec);
    swarm.settle(PAST_THE_DATA_WAIT);
    assertThat(error(db))
        .isEqualTo(
            "waiting for n2 (not joined yet), which has %s; see the label io.skep.data.on",
            bind ? "/srv/db" : "volume data");

    swarm.update(db, spec.withoutLabel(DataHosts.LABEL));
    swarm.managers().startTerm();
    swarm.settle(PAST_THE_DATA_WAIT);
    assertThat(running(db)).isEmpty();

    NodeId n2 = swarm.join("n2", 8, Map.of());
    swarm.create(Specs.replicated("ballast", 3).constraints("node.hostname==n2").build());
    swarm.settle(LONG);
    killOne(db, 1);
    swarm.settle(LONG);
    assertThat(running(db)).extracting(Task::nodeId).containsExactly(n2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"drain", "pause", "down"})
  void aSlotDoesNotLeaveDataThatItHasNotRunWith(String trouble) {
    NodeId n2 = swarm.join("n2", 8, Map.of());
    if (trouble.equals("down")) {
      swarm.up(n2, false);
    } else {
      swarm.availability(n2, trouble);
    }
    ServiceId db = swarm.create(db(1, DATA, "n2"));
    swarm.settle(PAST_THE_DATA_WAIT);
    assertThat(running(db)).isEmpty();
    assertThat(error(db)).startsWith("waiting for n2 (").doesNotContain("not joined");
  }

  @Test
  void slotsKeepTheirNumbersAndTheirHosts() {
    NodeId n2 = swarm.join("n2", 8, Map.of());
    ServiceId db = swarm.create(db(3, Specs.volume("d{{.Task.Slot}}"), "2=n2,5=n2,7=" + n1));
    swarm.settle(LONG);
    assertThat(running(db))
        .extracting(Task::slot, Task::nodeId)
        .containsExactlyInAnyOrder(tuple(2L, n2), tuple(5L, n2), tuple(7L, n1));
  }

  @Test
  void anotherValueCorrectsTheHostUntilTheSlotHasRun() {
    NodeId n2 = swarm.join("n2", 8, Map.of());
    ServiceId db = swarm.create(db(1, DATA, "typo"));
    swarm.update(db, db(1, DATA, "n2"));
    swarm.settle(LONG);
    swarm.update(db, db(1, DATA, "n1"));
    killOne(db, 1);
    swarm.settle(LONG);
    assertThat(running(db)).extracting(Task::nodeId).containsExactly(n2);
  }

  @Test
  void aSlotStaysWithItsDataWhileItHasTheLabel() {
    NodeId n2 = swarm.join("n2", 8, Map.of());
    ServiceSpec spec = db(1, DATA, "n2");
    ServiceId db = swarm.create(spec);
    swarm.settle(LONG);
    swarm.availability(n2, "drain");
    swarm.settle(PAST_THE_DATA_WAIT);
    assertThat(running(db)).isEmpty();
    swarm.update(db, spec.withoutLabel(DataHosts.LABEL));
    swarm.settle(LONG);
    assertThat(running(db)).extracting(Task::nodeId).containsExactly(n1);
  }

  @Test
  void noneEndsTheWaitForAHost() {
    ServiceId db = swarm.create(db(1, DATA, "unknown"));
    swarm.settle(LONG);
    swarm.update(db, db(1, DATA, DataHosts.NONE));
    swarm.settle(LONG);
    assertThat(running(db)).hasSize(1);
  }

  @Test
  void freelyGivesTheDataUp() {
    ServiceId db = swarm.create(db(1, DATA, "gone"));
    swarm.settle(LONG);
    swarm.update(db, db(1, DATA, "gone").withLabel(DataPolicy.LABEL, "freely"));
    swarm.settle(LONG);
    assertThat(running(db)).extracting(Task::nodeId).containsExactly(n1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientStartsWhenAllReplicasOfItsDatabaseRunAndThenWaitsNoMore(boolean global) {
    Specs clients = global ? Specs.global("web") : Specs.replicated("web", 2);
    ServiceId web = swarm.create(clients.build().withLabel(StartAfter.LABEL, "db"));
    swarm.settle(LONG);
    ServiceId db = swarm.create(db(2, DATA, "1=n1,2=n2"));
    swarm.settle(LONG);
    assertThat(running(db)).hasSize(1);
    assertThat(running(web)).isEmpty();
    assertThat(error(web)).startsWith("waiting for service db to run");

    swarm.join("n2", 8, Map.of());
    swarm.settle(LONG);
    assertThat(running(web)).hasSize(2);

    swarm.remove(db);
    swarm.update(web, clients.forced().build().withLabel(StartAfter.LABEL, "db"));
    swarm.settle(LONG);
    assertThat(running(web)).hasSize(2).allMatch(task -> task.revision() == 2);
  }

  @Test
  void aClientStartsWithoutItsLabel() {
    ServiceSpec web = Specs.replicated("web", 1).build();
    ServiceId id = swarm.create(web.withLabel(StartAfter.LABEL, "db"));
    swarm.settle(LONG);
    swarm.update(id, web);
    swarm.settle(LONG);
    assertThat(running(id)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a,b", "1=", "1=a,1=b", "x=a", "a b", "1=a,", "-1=a", "a\u001b[2J"})
  void aValueThatNamesNoHostsIsRefused(String value) {
    assertThat(DataHosts.validate(db(1, DATA, value)).orElseThrow().message())
        .contains("io.skep.data.on: ", "(expected: a host name, or at most 1000 slots");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "db,", "web", "a b"})
  void aValueThatNamesNoOtherServicesIsRefused(String value) {
    ServiceSpec web = Specs.replicated("web", 1).build().withLabel(StartAfter.LABEL, value);
    assertThat(StartAfter.validate(web).orElseThrow().message()).contains("other services");
  }
}
