package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Releases the application of {@code deploy/example/notes} on three managers under load, with
 * failures, and drains each node. It prints what each command has printed.
 */
@Tag("exhaustive")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class ExampleReleasesTest {

  @TempDir Path files;
  private Swarm swarm;
  private ExampleApplication notes;

  @Test
  void noRequestAndNoRowIsLost() throws InterruptedException {
    try (Swarm started = Swarm.start(Member.Kind.SKEP, 3, 0)) {
      swarm = started;
      notes = ExampleApplication.start(swarm, files, swarm.followers().getFirst());
      notes.whileWriting(this::releaseAndDrain);
      assertThat(notes.skep("log", "--object", "notes").orThrow())
          .containsSubsequence(
              "\"authors\"",
              "ended: succeeded",
              "\"typo\"",
              "failed: notes_migrate",
              "ended: rolled back",
              "\"crash\"",
              "failed: notes_web",
              "ended: rolled back",
              "\"failover\"",
              "ended: succeeded");
      notes.assertNoLosses();
    }
  }

  private void releaseAndDrain() {
    notes.underLoad("a migration and a config", "", this::release);
    notes.underLoad("a failing migration", "", this::failMigration);
    notes.underLoad("a failing canary", "", this::failCanary);
    notes.underLoad("the leader killed", "", this::killLeader);
    // The one database and the one cache are away while they move; this page needs neither.
    for (Member member : swarm.members()) {
      notes.underLoad("drain of " + member.name(), "health", () -> drain(member));
    }
  }

  private void release() {
    notes.edit(
        "schema.sql", text -> text + "alter table notes add column if not exists author text;\n");
    notes.edit(
        "nginx.conf", text -> text.replace("listen 80;", "listen 80; add_header X-Config second;"));
    notes.deploy(2, "authors").orThrow();
    assertThat(notes.front()).contains("X-Config: second", "release 2");
    assertThat(notes.sql("select count(author) from notes")).isEqualTo("0");
  }

  private void failMigration() {
    String typo = "delete from notes; alter table nodes add column tag text;\n";
    notes.edit("schema.sql", text -> text + typo);
    assertThat(takenBack(() -> notes.deploy(1, "typo")))
        .contains("relation \"nodes\" does not exist");
    notes.edit("schema.sql", text -> text.replace(typo, ""));
  }

  private void failCanary() {
    String broken = "  web:\n    command: gunicorn notes:aplication\n";
    notes.edit("release.yaml", text -> text.replace("  web:\n", broken));
    assertThat(takenBack(() -> notes.deploy(1, "crash")))
        .contains("canaries rolled back", "Failed to find attribute");
    notes.edit("release.yaml", text -> text.replace(broken, "  web:\n"));
  }

  /** Returns the output of a deployment that must fail, and leave the application's tasks alone. */
  private String takenBack(Supplier<Ran> deployment) {
    Supplier<List<String>> tasks =
        () ->
            notes.docker().lines("service", "ps", "-q", "-f", "desired-state=running", "notes_web");
    List<String> before = tasks.get();
    Ran ran = deployment.get();
    assertThat(ran.exit()).isEqualTo(3);
    assertThat(tasks.get()).isEqualTo(before);
    assertThat(notes.skep("why", "notes").orThrow())
        .contains("non-zero exit", "root started deployment notes");
    return ran.out();
  }

  /**
   * The canary waits until the killed daemon is back. Before that, its node would not learn of new
   * tasks, and the outcome would depend on how long a start takes.
   */
  private void killLeader() {
    notes.edit("release.yaml", text -> text.replace("promote-after: 15s", "promote-after: 1h"));
    notes.edit("nginx.conf", text -> text.replace("second", "third"));
    Member leader = swarm.leader();
    notes.use(swarm.followers().getFirst());
    CompletableFuture<Ran> deployment =
        CompletableFuture.supplyAsync(
            () -> notes.deploy(1, "failover"), Thread::startVirtualThread);
    await().until(() -> notes.front().contains("release 1"));
    leader.kill();
    swarm.leader();
    leader.start();
    await()
        .ignoreExceptions()
        .until(
            () ->
                swarm.node(swarm.leader(), leader.name()).filter(Node::isWell).isPresent()
                    && notes.skep("promote", "notes_web").exit() == 0);
    deployment.join().orThrow();
    assertThat(notes.front()).contains("X-Config: third", "release 1");
  }

  private void drain(Member member) {
    notes.skep("drain", member.name()).orThrow();
    assertThat(member.host().docker().ok("ps", "-q", "--filter", "name=notes_")).isEmpty();
    notes.docker().ok("node", "update", "--availability", "active", member.name());
    await()
        .until(
            () ->
                notes.front().contains("200 OK")
                    && notes
                        .docker()
                        .ok("service", "ls", "-f", "name=notes_haproxy")
                        .contains("3/3"));
  }
}
