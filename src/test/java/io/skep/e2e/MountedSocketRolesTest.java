package io.skep.e2e;

import static io.skep.e2e.SocketClient.MOUNT;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.SkepDaemon;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mounted sockets with access control, on a node that is promoted and demoted. */
@EngineTest
@Tag("exhaustive")
final class MountedSocketRolesTest {
  private static final String WORKER = "Worker nodes can't be used";

  @Test
  void aSocketFollowsItsNodeAndThePolicy() {
    try (Lan lan = Lan.start();
        EngineHost first = EngineHost.start("first", lan, "", 0);
        EngineHost second = EngineHost.start("second", lan, "", 0)) {
      SkepDaemon leader = SkepDaemon.start(first);
      DockerCli docker = leader.docker();
      docker.ok("swarm", "init", "--advertise-addr", first.address());
      SkepDaemon.start(second).docker().join(docker, "worker", first.address());
      leader.skep("access", "enable").orThrow();
      leader.skep("access", "role", "nodes", "read:node,service").orThrow();
      String role = MOUNT + " --label io.skep.socket.role=";
      SocketClient admin = SocketClient.create(leader, second, "admin", MOUNT);
      SocketClient operator = SocketClient.create(leader, second, "operator", role + "operator");
      SocketClient custom = SocketClient.create(leader, second, "custom", role + "nodes");
      String task = admin.task();

      admin.soonSays("docker node ls", WORKER);
      admin.soonSays("docker info", "Swarm: active");
      operator.soonSays("docker node ls", WORKER);
      operator.soonSays("docker info && docker network ls && docker ps", task);
      operator.soonSays("docker exec " + task + " true", "lacks exec:container");
      custom.soonSays("docker ps", "lacks read:container");

      docker.ok("node", "promote", "second");
      admin.soonSays("docker node ls", "Reachable");
      admin.run("echo x | docker config create forwarded -").orThrow();
      assertThat(leader.skep("log", "--json").orThrow()).contains("task:" + task + "@");
      operator.soonSays(
          "docker service update -d --label-rm io.skep.socket.role operator",
          "lacks privileged:service");
      operator.soonSays(
          "docker service create -d --no-resolve-image " + role + "viewer busybox",
          "lacks privileged:service");
      custom.soonSays("docker node ls", "Leader");
      leader.skep("access", "role", "nodes", "read:config").orThrow();
      custom.soonSays("docker node inspect first", "lacks read:node");

      docker.ok("node", "demote", "second");
      admin.soonSays("docker node ls", WORKER);
      assertThat(admin.task()).isEqualTo(task);
    }
  }
}
