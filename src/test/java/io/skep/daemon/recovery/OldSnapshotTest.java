package io.skep.daemon.recovery;

import static io.skep.daemon.recovery.Hosts.assertWorks;
import static io.skep.daemon.recovery.Hosts.awaitState;
import static io.skep.testbed.Advice.command;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The machine of a manager is put back to a snapshot, and nobody tells Skep. */
@Tag("exhaustive")
final class OldSnapshotTest {
  private final Hosts hosts;

  OldSnapshotTest(@TempDir Path folder) {
    hosts = new Hosts(folder);
  }

  @AfterEach
  void stop() {
    hosts.close();
  }

  private static void copy(Host host, String from, String to) {
    host.close();
    String script = "rm -rf \"$2\" && cp -a \"$1\" \"$2\"";
    Ran.of(List.of("sh", "-c", script, "sh", host.data + from, host.data + to)).orThrow();
    host.start();
  }

  private static String awaitRefusal(Host manager, Host worker) {
    eventually(
        () ->
            assertThat(manager.api().skep("health").out()).contains("was reverted to a snapshot"));
    awaitState(manager, worker.id(), "ready");
    return manager.api().skep("health").out();
  }

  /** With the same term as before, the worker obeyed, and removed the newer containers. */
  @Test
  void theWorkersOfTheOnlyManagerKeepTheirContainersUntilTheOperatorDecides() {
    Host manager = hosts.first();
    Host worker = hosts.join(manager, "worker");
    assertWorks(manager, worker);
    copy(manager, "", ".snapshot");
    List<String> older = worker.containers();
    worker.engine.containers().forEach(each -> worker.engine.crash(each.name(), 1));
    assertWorks(manager, worker);
    eventually(() -> assertThat(worker.containers()).hasSize(2).doesNotContainAnyElementsOf(older));
    List<String> newer = worker.containers();

    copy(manager, ".snapshot", "");
    awaitRefusal(manager, worker);
    worker.close();
    manager.close();
    awaitState(manager.start(), worker.id(), "unknown");
    worker.start();
    String advice = awaitRefusal(manager, worker);
    assertThat(worker.health("swarm")).contains("was reverted to a snapshot");
    assertThat(worker.containers()).hasSize(2).isEqualTo(newer);

    manager.run(command(advice, "docker swarm init"));
    assertWorks(manager, worker);
    // The task that had ended since the snapshot went on counting as running.
    eventually(() -> assertThat(worker.containers()).hasSize(2).doesNotContainAnyElementsOf(newer));
    eventually(
        () ->
            assertThat(manager.api().skep("health").out())
                .doesNotContain("was reverted to a snapshot"));
  }

  @Test
  void oneOfThreeCatchesUpAndCountsForTheQuorum() {
    Host first = hosts.first();
    Host second = hosts.join(first, "manager");
    Host third = hosts.join(first, "manager");
    copy(third, "", ".snapshot");
    assertWorks(first, second, third);

    copy(third, ".snapshot", "");
    eventually(() -> assertThat(third.health("leader")).isEqualTo("ok"));
    assertWorks(third, first, second);
    first.close();
    eventually(() -> assertThat(third.health("leader")).isEqualTo("ok"));
    third.api().create("without-the-first");
    assertThat(third.api().get("/services")).hasSize(3);

    String advice = leaderLost(second, third);
    third.run(command(advice, "docker swarm init"));
    for (Host lost : List.of(first, second)) {
      third.run("docker node rm --force " + lost.id());
    }
    assertWorks(third);
  }

  /** The third manager took that leader's entries on top of its own, and could lead with them. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aManagerKeepsWhatOnePutBackAndOneLaggingHaveLost(boolean goesOnWithIt) {
    Host whole = hosts.first();
    Host lagging = hosts.join(whole, "manager");
    Host putBack = hosts.join(whole, "manager");
    copy(putBack, "", ".snapshot");
    assertWorks(whole, lagging, putBack);
    lagging.close();
    whole.api().create("acknowledged");
    whole.close();
    copy(putBack, ".snapshot", "");
    lagging.start();
    eventually(() -> assertThat(lagging.health("leader")).isEqualTo("ok"));
    lagging.api().create("later");

    whole.start();

    eventually(
        () -> assertThat(whole.health("journal")).contains("A manager was reverted to a snapshot"));
    eventually(() -> assertThat(lagging.api().skep("health").out()).contains("It keeps them"));
    if (goesOnWithIt) {
      List.of(lagging, putBack).forEach(Host::close);
      whole.run("docker swarm init --force-new-cluster");
      List.of(lagging, putBack).forEach(lost -> whole.run("docker node rm --force " + lost.id()));
      assertWorks(whole);
      assertThat(services(whole)).contains("acknowledged").doesNotContain("later");
    } else {
      String old = whole.id();
      whole.close();
      whole.run("mv %s %<s.diverged".formatted(whole.swarm()));
      lagging.run("docker node demote " + old);
      whole.start().run(lagging.run("docker swarm join-token manager"));
      lagging.run("docker node rm --force " + old);
      assertWorks(whole, lagging, putBack);
      assertThat(services(whole)).contains("later").doesNotContain("acknowledged");
    }
  }

  private static List<String> services(Host manager) {
    return manager.api().get("/services").findValuesAsText("Name");
  }

  private static String leaderLost(Host stopped, Host left) {
    stopped.close();
    eventually(() -> assertThat(left.health("leader")).contains("gone for good"));
    return left.health("leader");
  }
}
