package io.skep.e2e;

import static io.skep.e2e.SocketClient.MOUNT;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Secrets, configs and sockets on an engine with userns-remap. */
@EngineTest
@Tag("exhaustive")
final class UserNamespacesTest {
  /** Two ranges of users, and other ones of groups, in files that only the host sees. */
  private static final String RANGES =
      """
      cd "$0"; chmod a+x .
      printf 'daemon:200000:500\\ndaemon:400000:65536\\n' >subuid
      echo daemon:300000:65536 >subgid
      mount --bind subuid /etc/subuid; mount --bind subgid /etc/subgid
      echo '{"userns-remap": "daemon"}' >remap.json; mount --bind remap.json empty.json
      """;

  @Test
  void filesBelongToTheUsersOfTheContainer() throws IOException {
    try (EngineHost host = EngineHost.start("userns")) {
      String image = host.folder() + "/image.tar";
      host.docker().ok("save", "-o", image, "busybox");
      host.stopEngine();
      Ran.of(host.inside(List.of("sh", "-ec", RANGES, host.folder().toString()))).orThrow();
      host.startEngine();
      host.docker().ok("load", "-i", image);
      SkepDaemon daemon = SkepDaemon.start(host);
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      String word = Files.writeString(host.folder().resolve("word"), "hush\n").toString();
      daemon.docker().ok("secret", "create", "s", word);
      daemon.docker().ok("config", "create", "c", word);
      SocketClient client =
          SocketClient.create(
              daemon,
              host,
              "client",
              MOUNT
                  + " --label io.skep.socket.role=viewer --user 1000:33"
                  + " --secret src=s,uid=1000,mode=0400 --config src=c,gid=33,mode=0040");

      assertThat(client.run("cat /run/secrets/s /c && stat -c %u:%g /run/secrets/s /c").orThrow())
          .isEqualTo("hush\nhush\n1000:0\n0:33\n");
      client.soonSays("docker node ls", "Leader");
      String task = client.task();
      daemon.kill9();
      daemon.restart();
      client.soonSays("docker node ls", "Leader");
      assertThat(client.task()).isEqualTo(task);
    }
  }
}
