package io.skep.daemon.recovery;

import static io.skep.daemon.recovery.Hosts.assertWorks;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager dies when its Raft log has its removal, but before it has become a worker. */
@Tag("integration")
final class InterruptedDemotionTest {
  /** The copy shares the open file of the Raft log, so it gets the removal and nothing else. */
  private static final String COPY =
      "cp -a \"$1\" \"$1.copy\" && cd \"$1\" && find . -name 'log_inprogress*' -exec ln -f {} \"$1.copy/{}\" ';'";

  private static void shell(String script, Host host) {
    Ran.of(List.of("sh", "-c", script, "sh", host.data.toString())).orThrow();
  }

  private static String dieInDemotion(Host first, Host second) {
    assertWorks(first, second);
    String id = second.id();
    shell(COPY, second);
    first.run("docker node demote " + id);
    eventually(() -> assertThat(first.api().get("/nodes/" + id).has("ManagerStatus")).isFalse());
    second.close();
    shell("rm -rf \"$1\" && mv \"$1.copy\" \"$1\"", second);
    return id;
  }

  /** Its store is empty, as nothing was flushed, and its log has made it a worker. */
  @Test
  void itIsTheManagerOfAClusterThatIsForcedOnIt(@TempDir Path folder) {
    try (var hosts = new Hosts(folder)) {
      Host first = hosts.first();
      Host second = hosts.join(first, "manager");
      String id = dieInDemotion(first, second);
      first.close();
      second.start().run("docker swarm init --force-new-cluster");
      assertThat(second.api().get("/services")).hasSize(1);
      eventually(() -> second.run("docker node rm --force " + first.id()));
      assertThat(second.api().get("/nodes/" + id).at("/Spec/Role").asText()).isEqualTo("manager");
      assertWorks(second);
    }
  }

  @Test
  void itJoinsAgainIfItWasPromotedMeanwhile(@TempDir Path folder) {
    try (var hosts = new Hosts(folder)) {
      Host first = hosts.first();
      Host second = hosts.join(first, "manager");
      String id = dieInDemotion(first, second);
      eventually(() -> first.run("docker node promote " + id));

      second.start();

      eventually(() -> assertThat(first.api().get("/nodes/" + id).has("ManagerStatus")).isTrue());
      eventually(() -> assertThat(second.health("leader")).isEqualTo("ok"));
      assertWorks(second, first);
    }
  }
}
