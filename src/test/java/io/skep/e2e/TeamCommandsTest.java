package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stock docker command, with the role that the manual gives a team. */
@EngineTest
@Tag("exhaustive")
final class TeamCommandsTest {
  private static final String STACK =
      """
      version: "3.8"
      services:
        db:
          image: busybox
          command: sleep 9999
          stop_grace_period: 0s
          volumes: ["data:/data"]
          deploy:
            labels: {team: a, io.skep.approval: required}
      networks:
        default:
          labels: {team: a}
      volumes:
        data:
      """;

  @TempDir private Path folder;

  @Test
  void aTeamDoesADaysWork(EngineHost host) throws IOException {
    try (SkepDaemon daemon = SkepDaemon.start(host)) {
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      daemon
          .docker()
          .ok("service create -d --no-resolve-image --name foreign busybox sleep 9999".split(" "));
      access(daemon, "enable");
      access(
          daemon,
          "role team-a read,logs,create,update,delete,use,exec:service,network,secret,config:team=a"
              + " use:volume:name=shop_* read:node");
      access(daemon, "grant alice team-a");
      Files.writeString(
          folder.resolve("config.json"),
          "{\"HttpHeaders\":{\"Authorization\":\"Bearer %s\"}}"
              .formatted(access(daemon, "token alice").strip()));
      String deploy =
          "stack deploy --resolve-image never -c "
              + Files.writeString(folder.resolve("shop.yaml"), STACK);

      alice(daemon, deploy + " shop").orThrow();
      await()
          .until(
              () ->
                  daemon
                          .docker()
                          .ok("service", "ls")
                          .lines()
                          .filter(line -> line.contains("1/1"))
                          .count()
                      == 2);
      for (String command :
          List.of(
              deploy + " shop",
              "stack ls",
              "stack ps shop",
              "stack services shop",
              "service ps shop_db",
              "node ps",
              "ps",
              "stats --no-stream",
              "inspect shop_db",
              "inspect shop_default",
              "network ls")) {
        assertThat(alice(daemon, command).orThrow())
            .as(command)
            .contains("shop")
            .doesNotContain("foreign");
      }
      String container = alice(daemon, "ps -q").orThrow().strip();
      for (String command :
          List.of("info", "node ls", "logs " + container, "service logs shop_db")) {
        alice(daemon, command).orThrow();
      }
      assertThat(
              alice(daemon, "events --since 1 --until " + (Instant.now().getEpochSecond() + 1))
                  .orThrow())
          .contains("service create", "container start", "shop_db")
          .doesNotContain("foreign");
      assertThat(alice(daemon, deploy + " bank").err()).contains("volume bank_data", "shop_*");

      String exec = "exec -e PASSWORD=hunter2 " + container + " echo entered";
      access(
          daemon,
          "approve " + alice(daemon, exec).err().replaceAll("(?s).*approve (\\w+).*", "$1"));
      assertThat(alice(daemon, exec).orThrow()).contains("entered");
      assertThat(alice(daemon, exec).err()).contains("second person");
      assertThat(daemon.skep("log", "--json").orThrow()).doesNotContain("hunter2");

      access(
          daemon,
          "approve "
              + alice(daemon, "stack rm shop").err().replaceAll("(?s).*approve (\\w+).*", "$1"));
      alice(daemon, "service rm shop_db").orThrow();
    }
  }

  private static String access(SkepDaemon daemon, String words) {
    return daemon.skep(("access " + words).split(" ")).orThrow();
  }

  private Ran alice(SkepDaemon daemon, String words) {
    return daemon.docker().run(("--config " + folder + " " + words).split(" "));
  }
}
