package io.skep.daemon.recovery;

import static io.skep.daemon.recovery.Hosts.assertWorks;
import static io.skep.testbed.Advice.command;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.skep.node.StartupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged file is repaired, or named in one line with commands that bring the node back. */
@Tag("integration")
final class DamagedFilesTest {
  private final Path folder;
  private final Hosts hosts;

  DamagedFilesTest(@TempDir Path folder) {
    this.folder = folder;
    hosts = new Hosts(folder);
  }

  @AfterEach
  void stop() {
    hosts.close();
  }

  private static void overwrite(Host host, String glob, String content) throws IOException {
    PathMatcher matcher = host.swarm().getFileSystem().getPathMatcher("glob:" + glob);
    try (Stream<Path> all = Files.walk(host.swarm())) {
      List<Path> files =
          all.filter(file -> matcher.matches(host.swarm().relativize(file))).toList();
      assertThat(files).as(glob).isNotEmpty();
      for (Path file : files) {
        Files.writeString(file, content);
      }
    }
  }

  private static String refusal(Host host, String file) {
    Throwable refusal = catchThrowable(host::start);
    assertThat(refusal)
        .isInstanceOf(StartupException.class)
        .hasMessageContaining(file + " is damaged");
    assertThat(refusal.getMessage()).hasLineCount(1).doesNotContain("Exception", "leave");
    return refusal.getMessage();
  }

  @Test
  void whatCanBeDerivedIsRepaired() throws IOException {
    Host manager = hosts.first();
    assertWorks(manager);
    List<String> containers = manager.containers();
    manager.close();
    overwrite(manager, "{state.json,format,journal.place,journal/store/MANIFEST-*}", "");
    assertWorks(manager.start());

    manager.close();
    Files.delete(manager.swarm().resolve("state.json"));
    overwrite(manager, "journal/store/*.sst", "damaged");
    assertWorks(manager.start());
    assertThat(manager.containers()).containsAll(containers);
  }

  @Test
  void aWorkerJoinsAgainAndTheOnlyManagerIsRestored() throws IOException {
    Host manager = hosts.first();
    Host worker = hosts.join(manager, "worker");
    String old = worker.id();
    worker.close();
    overwrite(worker, "keys/chest.json", "");
    String advice = refusal(worker, "chest.json");
    worker.run(command(advice, "mv"));
    worker.start().run(manager.run(command(advice, "docker swarm")));
    manager.run("docker node rm --force " + old);
    assertWorks(manager, worker);

    Path backup = folder.resolve("backup.age");
    Path key = Files.writeString(folder.resolve("key"), manager.run("skep backup " + backup));
    old = manager.id();
    manager.close();
    overwrite(manager, "keys/payload.keys", "damaged");
    advice = refusal(manager, "payload.keys");
    manager.run(command(advice, "mv"));
    manager.run(
        command(advice, "skep restore")
            .replace("FILE", backup.toString())
            .replace("KEY", key.toString()));
    String faults = manager.start().api().skep("net", "check").out();
    assertThat(faults).contains(old).doesNotContain("start its daemon");
    manager.run(faults.replaceAll("(?s).*(docker node rm --force " + old + ").*", "$1"));
    assertWorks(manager, worker);
  }

  @Test
  void oneOfTwoOrThreeManagersIsReplaced() throws IOException {
    Host first = hosts.first();
    Host second = hosts.join(first, "manager");
    second.close();
    overwrite(second, "keys/chest.json", "{}");
    String advice = refusal(second, "chest.json");
    first.run(command(advice, "docker swarm init"));
    replace(second, first, advice);

    Host third = hosts.join(first, "manager");
    assertWorks(first, second, third);
    third.close();
    overwrite(third, "journal/raft/*/current/log_*", "damaged beyond its header");
    String next = refusal(third, "journal");
    eventually(() -> first.run(command(next, "docker node demote")));
    replace(third, first, next);
    assertWorks(first, second, third);
  }

  private static void replace(Host damaged, Host other, String advice) {
    assertThat(advice).containsSubsequence("mv", "join-token", "docker node rm");
    damaged.run(command(advice, "mv"));
    damaged.start().run(other.run(command(advice, "docker swarm join-token")));
    other.run(command(advice, "docker node rm"));
  }
}
