package io.skep.multijvm;

import static io.skep.multijvm.VolumeSwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Advice;
import io.skep.testbed.EngineTest;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cluster volumes after the recoveries that may lose events. */
@EngineTest
@Tag("multihost")
@Tag("exhaustive")
final class VolumeRecoveryTest {
  private static final String MOUNT = "--mount=type=cluster,dst=/data,src=data";
  private static final String NOTE_HOST = "hostname >>/data/hosts";

  @Test
  void aRestoreOnTheSameHostStopsTheContainerOfItsFormerNode(@TempDir Path folder)
      throws IOException {
    TestDriver driver = TestDriver.start();
    try (VolumeSwarm swarm = VolumeSwarm.start(driver, 1, 0)) {
      swarm.volume("data", "");
      swarm.service("db", MOUNT, NOTE_HOST);
      swarm.awaitHost("db");
      SkepMember manager = (SkepMember) swarm.swarm().member("m1");
      String old = manager.host().docker().ok("ps", "-q");
      Path backup = folder.resolve("backup.age");
      Path key = Files.writeString(folder.resolve("key"), swarm.ok("skep backup " + backup));

      manager.stop();
      String restored =
          manager
              .shell(
                  "find %s -mindepth 1 -delete && SKEP_NO_BUILD=1 %s restore %s --key-file %s --to %1$s --advertise-addr %s"
                      .formatted(
                          manager.state(),
                          Path.of("skep").toAbsolutePath(),
                          backup,
                          key,
                          manager.host().address()))
              .orThrow();
      int calls = driver.history("data").size();
      manager.start();
      swarm.awaitOutput("service ps --no-trunc db", "is suspended");
      assertThat(driver.history("data")).hasSize(calls);
      assertThat(manager.host().docker().ok("ps", "-q")).isEqualTo(old);

      swarm.ok(Advice.command(restored, "volume update"));
      swarm.awaitHost("db");
      soon(() -> assertThat(driver.folder("data").resolve("hosts")).hasContent("m1\nm1"));
      assertThat(manager.host().docker().ok("ps", "-q")).hasLineCount(1).isNotEqualTo(old);
      assertThat(driver.violations()).isEmpty();
    }
  }

  @Test
  void aForcedNewClusterTakesTheVolumeFromEveryOtherNodeFirst() {
    TestDriver driver = TestDriver.start();
    try (VolumeSwarm swarm = VolumeSwarm.start(driver, 2, 0)) {
      swarm.volume("data", "");
      swarm.awaitOutput("volume ls --cluster", "created");
      swarm.swarm().member("m2").powerOff();
      swarm.ok("swarm init --force-new-cluster");

      swarm.service("db", MOUNT, NOTE_HOST);
      swarm.awaitOutput("service ps --no-trunc db", "it may be attached to m2 (down)");
      assertThat(swarm.ok("skep volume ls")).contains("m2 (presumed)");
      for (String object : List.of("db", "data")) {
        assertThat(swarm.ok("skep why " + object))
            .contains("io.skep.volume.trusted-drivers", "skep volume release data m2");
      }
      assertThat(driver.attachedTo("data")).isEmpty();
      swarm.ok(Advice.command(swarm.ok("service ps --no-trunc db"), "skep volume release"));
      assertThat(swarm.awaitHost("db")).isEqualTo("m1");
      assertThat(driver.violations()).isEmpty();
    }
  }
}
