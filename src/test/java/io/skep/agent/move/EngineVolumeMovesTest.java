package io.skep.agent.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.docker.DockerEngine;
import io.skep.agent.memory.InMemoryEngine;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.protocol.AgentAnswer;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What moves rely on in a real engine. The other node has one in memory. */
@EngineTest
class EngineVolumeMovesTest {
  @Test
  void aVolumeLeavesAndComesBack(EngineHost host, @TempDir Path folder) throws IOException {
    DockerCli docker = host.docker();
    InMemoryEngine memory =
        new InMemoryEngine(InstantSource.system())
            .withVolumes(Files.createDirectory(folder.resolve("volumes")));
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        MovingNode real = new MovingNode(engine, folder.resolve("real"));
        MovingNode other = new MovingNode(memory, folder.resolve("other"))) {
      docker.ok("volume", "create", "--label", "team=shop", "moving");
      docker.ok(
          "run",
          "-d",
          "--name",
          "writer",
          "--net=none",
          "-v",
          "moving:/d",
          "busybox",
          "sleep",
          "600");
      docker.ok("exec", "writer", "sh", "-c", "echo one >/d/rows");
      assertThat(real.survey("moving").volumes().getFirst().users())
          .containsExactly(new VolumeSurvey.User("writer", "", true, true));
      assertThatThrownBy(() -> real.pass(other, "m1", 1, true, "moving"))
          .hasMessage("the container writer runs with the volume moving");
      docker.ok("kill", "writer");
      docker.ok("wait", "writer");
      real.pass(other, "m1", 1, true, "moving");
      other.adopt("m1", 2, "moving");
      assertThat(real.setAside("m1", 3, "moving"))
          .isEqualTo(new AgentAnswer.VolumesChanged("", Map.of("moving", "moving.moved-m1")));
      assertThat(cat(docker, "moving.moved-m1")).isEqualTo("one");
      assertThat(real.data("moving")).isEmptyDirectory();

      Files.writeString(other.data("moving").resolve("rows"), "two");
      other.pass(real, "m2", 5, true, "moving");
      docker.ok("rm", "writer");
      docker.ok("volume", "prune", "-f");
      docker.run("volume", "prune", "-f", "--filter", "all=1"); // Only newer engines know this.
      assertThat(
              docker
                  .run("run", "--rm", "--net=none", "-v", "skep-incoming-m2:/d", "busybox", "true")
                  .exit())
          .isNotZero();
      assertThat(real.adopt("m2", 6, "moving"))
          .isEqualTo(new AgentAnswer.VolumesChanged("", Map.of()));
      assertThat(cat(docker, "moving")).isEqualTo("two");
      assertThat(docker.lines("volume", "ls", "-qf", "label=team=shop")).containsExactly("moving");
      assertThat(docker.lines("volume", "ls", "-qf", "label=io.skep.move=m2")).isEmpty();
    } finally {
      host.removeContainers();
      docker.run("volume", "rm", "moving", "moving.moved-m1", "skep-incoming-m2");
    }
  }

  private static String cat(DockerCli docker, String volume) {
    return docker
        .ok("run", "--rm", "--net=none", "-v", volume + ":/d", "busybox", "cat", "/d/rows")
        .strip();
  }
}
