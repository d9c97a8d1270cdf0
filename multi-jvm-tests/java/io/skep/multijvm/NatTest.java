package io.skep.multijvm;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.SkepDaemon;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker behind a router that forwards no port to it takes part in encrypted networks. */
@EngineTest
@Tag("exhaustive")
final class NatTest {

  @Test
  void containersReachEachOtherInBothDirectionsAlsoWithNewKeys() {
    try (Swarm swarm = Swarm.start("open", 1);
        EngineHost hidden = EngineHost.start("hidden", swarm.lan(), "", 0)) {
      String seen = swarm.lan().hideBehindNat(hidden);
      DockerCli docker = swarm.docker(0);
      SkepDaemon.start(hidden)
          .docker()
          .join(docker, "worker", "--advertise-addr", seen, swarm.host(0).address());
      docker.ok("network", "create", "-d", "overlay", "--opt", "encrypted", "sealed");
      for (String role : List.of("manager", "worker")) {
        String create =
            "service create -q -d --name %1$s --network sealed --constraint node.role==%1$s"
                .formatted(role);
        docker.ok((create + " busybox sleep 1000").split(" "));
      }

      awaitAnswer(swarm.host(0), "worker");
      awaitAnswer(hidden, "manager");

      String key = swarm.run(0, "wg show skepwg public-key").out();
      swarm.daemon(0).stop();
      swarm.run(0, "ip link del skepwg"); // as a reboot does: the key goes with the device
      swarm.daemon(0).restart();
      await().until(() -> !swarm.run(0, "wg show skepwg public-key").out().equals(key));
      awaitAnswer(swarm.host(0), "worker");
    }
  }

  private static void awaitAnswer(EngineHost from, String service) {
    DockerCli engine = from.docker();
    await(service)
        .until(
            () ->
                engine
                        .run("exec", engine.ok("ps", "-q"), "ping", "-c1", "-W1", "-s1300", service)
                        .exit()
                    == 0);
  }
}
