package io.skep.migration;

import static io.skep.migration.OldSwarm.replicas;
import static io.skep.migration.OldSwarm.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.StartAfter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No client starts before its database, and no two services wait for each other. */
final class StartDependenciesTest {
  private static final String RUNS = "1@w1:running";

  private final OldSwarm old = new OldSwarm();

  private List<String> awaitedBy(String service) {
    return StartAfter.serviceNames(old.copy(service));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgres:16@sha256:0",
        "host:5000/bitnami/postgresql",
        "redis",
        "mysql/mysql-server:8"
      })
  void allNeighboursOfADatabaseWaitForIt(String image) {
    old.add("db", image, "'Env':['USER=app']", RUNS);
    old.add("app", "app", volume("uploads"), RUNS);
    old.addWith(
        "far", "app", "'Env':['DB=db']", "{'TaskTemplate':{'Networks':[{'Target':'n2'}]}}", RUNS);
    assertThat(awaitedBy("app")).containsExactly("db");
    assertThat(awaitedBy("db")).isEmpty();
    assertThat(awaitedBy("far")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'Env':['URL=sql://u:p@STORE:1/x']",
        "'Args':['--host=tasks.shop_store']",
        "'Configs':[{'ConfigName':'settings'}]"
      })
  void aServiceWithDataWaitsForOneThatItNames(String container) {
    String settings =
        Base64.getEncoder().encodeToString("host = \"store\"".getBytes(StandardCharsets.UTF_8));
    old.source
        .configs()
        .put(
            "settings",
            new Inventory.Config(new PayloadSpec("settings", null, null, null), settings));
    old.addWith(
        "shop_store",
        "own",
        volume("data"),
        "{'TaskTemplate':{'Networks':[{'Target':'n1','Aliases':['store']}]}}",
        RUNS);
    old.add("app", "app", volume("uploads") + "," + container, RUNS);
    old.add("other", "app", volume("more") + ",'Env':['A=restore']", RUNS);
    assertThat(awaitedBy("app")).containsExactly("shop_store");
    assertThat(awaitedBy("other")).isEmpty();
  }

  @Test
  void aServiceThatNamesNothingWaitsForItsNeighbourWithDataUnlessThatNeedsIt() {
    old.add("store", "own", volume("data") + ",'Env':['AUTH=auth']", RUNS);
    old.add("web", "app", "", RUNS);
    old.add("auth", "app", "", RUNS);
    assertThat(awaitedBy("web")).containsExactly("store");
    assertThat(awaitedBy("auth")).isEmpty();
  }

  @Test
  void membersOfAClusterStartTogether() {
    old.add("a", "etcd", volume("a") + ",'Env':['NEXT=b']", RUNS);
    old.add("b", "etcd", volume("b") + ",'Env':['NEXT=c']", RUNS);
    old.add("c", "etcd", volume("c") + ",'Env':['NEXT=a']", RUNS);
    old.add("client", "etcd", "'Command':['sleep','9']", RUNS);
    assertThat(List.of("a", "b", "c")).allMatch(name -> awaitedBy(name).isEmpty());
    assertThat(awaitedBy("client")).containsExactly("a", "b", "c");
  }

  @Test
  void nothingWaitsForWhatWillNotRun() {
    old.add("broken", "postgres", volume("a"), "1@w1:failed");
    old.addWith("off", "postgres", volume("b"), replicas(0));
    old.addWith("job", "postgres", volume("c"), "{'Mode':{'ReplicatedJob':{}}}", "0@w1:running");
    old.addWith(
        "hourly",
        "postgres",
        volume("d"),
        "{'TaskTemplate':{'RestartPolicy':{'Delay':3600000000000}}}",
        RUNS);
    old.add("web", "app", "", RUNS);
    assertThat(awaitedBy("web")).isEmpty();
  }
}
