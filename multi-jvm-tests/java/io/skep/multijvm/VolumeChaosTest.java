package io.skep.multijvm;

import static io.skep.multijvm.VolumeSwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.multijvm.laws.History;
import io.skep.testbed.EngineTest;
import io.skep.testbed.RealTimeouts;
import io.skep.testbed.csi.Rpc;
import io.skep.testbed.csi.TestDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The faults of {@link ChaosTest} strike while two writers move with their volumes. A volume is
 * detached as soon as its node is down, so the driver has to fence containers that still run.
 */
@EngineTest
@Tag("exhaustive")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@RealTimeouts
final class VolumeChaosTest {
  private static final long SEED = Long.getLong("skep.seed", 20_261_229L);
  private static final List<String> VOLUMES = List.of("left", "right");

  /**
   * One fault for each way in which a host, its engine or the leader is lost. The others leave a
   * volume in the same situations, which {@code VolumeLawsTest} varies in the simulation.
   */
  private static final List<Fault> FAULTS =
      List.of(
          Fault.LEADER_DIES,
          Fault.WORKER_DIES,
          Fault.WORKER_HOST_DIES,
          Fault.ENGINE_DIES,
          Fault.LEADER_PAUSES_LONG,
          Fault.WORKER_PAUSES,
          Fault.WORKER_CUT_OFF,
          Fault.LEADER_ALONE,
          Fault.MAJORITY_SPLIT,
          Fault.LOSS,
          Fault.WORKER_DISK_FULL,
          Fault.ENGINE_HANGS,
          Fault.ALL_RESTART);

  @Test
  void aVolumeNeverHasTwoNodesOrTwoWriters() throws IOException {
    TestDriver driver = TestDriver.start();
    SplittableRandom random = new SplittableRandom(SEED);
    try (VolumeSwarm swarm = VolumeSwarm.start(driver, 3, 2)) {
      swarm.swarm().members().forEach(member -> driver.declareDead(member.name()));
      for (String name : VOLUMES) {
        swarm.volume(name, "--label=io.skep.volume.detach-after=0");
        swarm.service(
            name,
            "--mount=type=cluster,dst=/data,src=%s -e TASK={{.Task.ID}} --constraint=node.hostname!=none"
                .formatted(name),
            "while echo $TASK >>/data/writers; do sleep 0.2; done; exit 1");
      }
      Round round = new Round(swarm.swarm(), random, new History());
      Map<String, String> avoided = new HashMap<>();
      for (Fault fault : FAULTS) {
        if (!fault.isPossible(swarm.swarm())) {
          continue;
        }
        String moved = round.any(VOLUMES);
        String from = swarm.awaitHost(moved);
        String before = Optional.ofNullable(avoided.put(moved, from)).orElse("none");
        soon(
            () ->
                swarm.ok(
                    "service update -d --constraint-rm=node.hostname!=%s --constraint-add=node.hostname!=%s %s"
                        .formatted(before, from, moved)));
        round.lasts(random.nextInt(1_500));
        fault.strike(round);
        swarm.swarm().heal();
        soon(() -> assertThat(swarm.awaitHost(moved)).isNotEqualTo(from));
        for (String name : VOLUMES) {
          holdLaws(swarm, name, fault);
        }
      }
      System.out.println("== " + driver.calls(Rpc.ATTACH).size() + " attachments");
    }
  }

  private static void holdLaws(VolumeSwarm swarm, String name, Fault fault) throws IOException {
    TestDriver driver = swarm.driver();
    Path writers = driver.folder(name).resolve("writers");
    soon(
        () -> {
          String host = swarm.awaitHost(name);
          assertThat(driver.attachedTo(name)).containsExactly(host);
          assertThat(driver.mountedOn(name)).containsExactly(host);
          assertThat(swarm.ok("service ps -q --no-trunc -f desired-state=running " + name))
              .isEqualTo(Files.readAllLines(writers).getLast());
        });
    List<String> lines = Files.readAllLines(writers);
    List<String> turns =
        IntStream.range(0, lines.size())
            .filter(i -> i == 0 || !lines.get(i).equals(lines.get(i - 1)))
            .mapToObj(lines::get)
            .toList();
    String what = name + " after " + fault + " with seed " + SEED;
    assertThat(turns).as(what).doesNotHaveDuplicates();
    assertThat(driver.violations()).as(what).isEmpty();
    System.out.println("== " + what + ": " + turns.size() + " writers in turn");
  }
}
