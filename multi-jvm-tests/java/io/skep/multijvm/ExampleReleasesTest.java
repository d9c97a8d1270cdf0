package io.skep.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.assertj.core.api.SoftAssertions;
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
  private static final Path EXAMPLE = Path.of("deploy/example/notes").toAbsolutePath();
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final SoftAssertions losses = new SoftAssertions();
  private volatile boolean isOver;

  @TempDir Path files;
  private Swarm swarm;
  private Member client;

  @Test
  void noRequestAndNoRowIsLost() throws IOException, InterruptedException {
    try (Swarm started = Swarm.start(Member.Kind.SKEP, 3, 0)) {
      swarm = started;
      client = swarm.followers().getFirst();
      Ran.of(LIMIT, List.of("cp", "-r", EXAMPLE + "/.", files.toString())).orThrow();
      swarm.members().forEach(member -> ExampleStack.prepare(member, Path.of("target/example")));
      swarm.docker(client).ok("node", "update", "--label-add", "disk=db", client.name());
      deploy(1, "first").orThrow();
      await()
          .atMost(LIMIT)
          .until(
              () ->
                  pages("").stream()
                      .allMatch(page -> client.shell("curl -fs " + page).exit() == 0));
      Thread writer = Thread.ofVirtual().start(this::write);
      try {
        underLoad("a migration and a config", "", this::release);
        underLoad("a failing migration", "", this::failMigration);
        underLoad("a failing canary", "", this::failCanary);
        underLoad("the leader killed", "", this::killLeader);
        // The one database and the one cache are away while they move; this page needs neither.
        swarm
            .members()
            .forEach(
                member -> underLoad("drain of " + member.name(), "health", () -> drain(member)));
      } finally {
        isOver = true;
        writer.join();
      }
      List<String> rows = sql("select text from notes").lines().toList();
      System.out.printf("== %d rows, %d acknowledged%n", rows.size(), acknowledged.size());
      assertThat(acknowledged).isNotEmpty().isSubsetOf(rows);
      assertThat(skep("log", "--object", "notes").orThrow())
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
      losses.assertAll();
    }
  }

  private void release() {
    edit("schema.sql", text -> text + "alter table notes add column if not exists author text;\n");
    edit(
        "nginx.conf", text -> text.replace("listen 80;", "listen 80; add_header X-Config second;"));
    deploy(2, "authors").orThrow();
    assertThat(front()).contains("X-Config: second", "release 2");
    assertThat(sql("select count(author) from notes")).isEqualTo("0");
  }

  private void failMigration() {
    String typo = "delete from notes; alter table nodes add column tag text;\n";
    edit("schema.sql", text -> text + typo);
    assertThat(takenBack(() -> deploy(1, "typo"))).contains("relation \"nodes\" does not exist");
    edit("schema.sql", text -> text.replace(typo, ""));
  }

  private void failCanary() {
    String broken = "  web:\n    command: gunicorn notes:aplication\n";
    edit("release.yaml", text -> text.replace("  web:\n", broken));
    assertThat(takenBack(() -> deploy(1, "crash")))
        .contains("canaries taken back", "Failed to find attribute");
    edit("release.yaml", text -> text.replace(broken, "  web:\n"));
  }

  /** Returns the output of a deployment that must fail, and leave the application's tasks alone. */
  private String takenBack(Supplier<Ran> deployment) {
    Supplier<List<String>> tasks =
        () ->
            swarm
                .docker(client)
                .lines("service", "ps", "-q", "-f", "desired-state=running", "notes_web");
    List<String> before = tasks.get();
    Ran ran = deployment.get();
    assertThat(ran.exit()).isEqualTo(3);
    assertThat(tasks.get()).isEqualTo(before);
    assertThat(skep("why", "notes").orThrow())
        .contains("non-zero exit", "root started deployment notes");
    return ran.out();
  }

  private void killLeader() {
    edit("nginx.conf", text -> text.replace("second", "third"));
    Member leader = swarm.leader();
    client = swarm.followers().getFirst();
    CompletableFuture<Ran> deployment =
        CompletableFuture.supplyAsync(() -> deploy(1, "failover"), Thread::startVirtualThread);
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> front().contains("release 1"));
    leader.kill();
    swarm.leader();
    leader.start();
    deployment.join().orThrow();
    assertThat(front()).contains("X-Config: third", "release 1");
  }

  private void drain(Member member) {
    skep("drain", member.name()).orThrow();
    assertThat(member.host().docker().ok("ps", "-q", "--filter", "name=notes_")).isEmpty();
    swarm.docker(client).ok("node", "update", "--availability", "active", member.name());
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () ->
                front().contains("200 OK")
                    && swarm
                        .docker(client)
                        .ok("service", "ls", "-f", "name=notes_haproxy")
                        .contains("3/3"));
  }

  private void underLoad(String name, String path, Runnable story) {
    ExampleLoad load = ExampleLoad.start(client, EXAMPLE.resolve("load.py"), pages(path));
    story.run();
    String said = load.stop();
    System.out.println("== " + name + ": " + said);
    losses.assertThat(said).as(name).startsWith("0 of ");
  }

  private List<String> pages(String path) {
    return List.of(
        page(swarm.members().get(0), 8080) + path,
        page(swarm.members().get(1), 8081) + path,
        page(swarm.members().get(2), 8081) + path);
  }

  private static String page(Member member, int port) {
    return ExampleStack.page(member, port);
  }

  private String front() {
    return client.shell("curl -si -m 15 " + page(client, 8081)).out();
  }

  private void write() {
    for (int number = 0; !isOver; number++) {
      if (client
              .shell("sleep 0.3; curl -fs -m 15 -d note%d %s".formatted(number, page(client, 8080)))
              .exit()
          == 0) {
        acknowledged.add("note" + number);
      }
    }
  }

  private String sql(String query) {
    return skep(
            "run",
            "notes_migrate",
            "--",
            "sh",
            "-c",
            "PGPASSWORD=$(cat /run/secrets/db-password) psql -h db -U notes -Atc '" + query + "'")
        .orThrow()
        .strip();
  }

  private Ran deploy(int release, String message) {
    edit(".env", _ -> "RELEASE=" + release + "\n");
    return skep(
        "deploy",
        "--resolve-image=never",
        "-c",
        files + "/stack.yaml",
        "-c",
        files + "/release.yaml",
        "-m",
        message,
        "notes");
  }

  private Ran skep(String... arguments) {
    Ran ran = ((SkepMember) client).daemon().skep(LIMIT, arguments);
    System.out.println(ran);
    return ran;
  }

  private void edit(String name, UnaryOperator<String> change) {
    try {
      Path file = files.resolve(name);
      Files.writeString(file, change.apply(Files.exists(file) ? Files.readString(file) : ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
