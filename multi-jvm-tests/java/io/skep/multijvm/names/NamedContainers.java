package io.skep.multijvm.names;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Lan;
import java.util.List;

/** Services and plain containers with every kind of name, on the hosts h0 and h1. */
final class NamedContainers {
  /** So long that the addresses of few tasks fill an answer. */
  static final String LONG_NAME = ("x".repeat(50) + ".").repeat(4) + "many";

  private static final String IDLE =
      " --stop-signal KILL --dns " + Lan.OUTSIDE + " busybox sleep 9999";
  private static final String ON_FIRST = " --constraint node.hostname==h0";
  private static final String ON_BOTH = " --replicas 2 --replicas-max-per-node 1";

  private final List<DockerCli> nodes;

  /** Uses the API of each node; the first is the manager. */
  NamedContainers(List<DockerCli> nodes) {
    this.nodes = nodes;
  }

  void deploy() {
    docker(0, "network create -d overlay --attachable back");
    docker(0, "network create -d overlay front");
    docker(0, "network create -d overlay --internal admin");
    // No IPv6: Swarm 20.10 has no names for it, and Swarm 28 started no task in such a network.
    service("client --mode global --network front --network back --network admin");
    service(
        "dots --mode global --network back --dns-option ndots:2 --hostname on-{{.Node.Hostname}}");
    service(
        "mq --network name=back,alias=queue,alias=either --hostname mq-{{.Task.Slot}}" + ON_BOTH);
    service("db --network name=back,alias=either --hostname db" + ON_BOTH);
    service("rr --network name=back,alias=round --endpoint-mode dnsrr --hostname pool" + ON_BOTH);
    service("Post --network name=back,alias=Letters --hostname mail.example.test" + ON_FIRST);
    service("multi --network front --network admin --network back" + ON_FIRST);
    service("far --network name=front,alias=moved,alias=post.back --hostname Broker1" + ON_FIRST);
    service("idle --network name=back,alias=queue,alias=moved --replicas 0");
    service("idle-rr --network back --endpoint-mode dnsrr --replicas 0");
    service("many --endpoint-mode dnsrr --replicas 19 --network name=front,alias=" + LONG_NAME);
    service("ended --network back --hostname ended-1" + ON_FIRST);
    awaitConvergence();
    docker(0, "service scale -d ended=0");
    String failing = " --network back --health-cmd false --restart-condition none" + ON_FIRST;
    service("starting --hostname starting-1 --health-interval 1h" + failing);
    service("joining --hostname pool --health-interval 1h" + failing);
    service("sick --hostname sick-1 --health-interval 1s --health-retries 1" + failing);
    plainContainers();
    awaitState("ended", "");
    awaitState("sick", "Failed.*");
    awaitState("starting", "Starting.*");
    awaitState("joining", "Starting.*");
  }

  private void plainContainers() {
    for (int node = 0; node < nodes.size(); node++) {
      docker(
          node,
          "run -d --network back --link rr:to-rr --link plain0:to-plain --link mq:to-mq"
              + " --network-alias friends --name plain"
              + node
              + " -h host"
              + node
              + IDLE);
    }
    docker(0, "run -d --network back --label unnamed" + IDLE);
    docker(0, "create --network back --name before" + IDLE);
    docker(0, "rename before after"); // Swarm 20.10 fails to rename one that runs.
    docker(0, "start after");
    docker(0, "run -d --network back --network-alias friends --name stopped" + IDLE);
    docker(0, "stop stopped");
    docker(0, "create --network back --network-alias friends --name created" + IDLE);
    docker(1, "restart plain1");
    docker(1, "network create local");
    docker(1, "run -d --network local --name late -h late-host" + IDLE);
    docker(1, "network connect --alias late-alias --link rr:to-rr back late");
    docker(1, "run -d --network local --network-alias mq --name left" + IDLE);
    docker(1, "network connect back left");
    await()
        .ignoreExceptions()
        .until(() -> nodes.get(1).run("exec", "left", "nslookup", "-type=a", "rr.").exit() == 0);
    docker(1, "network disconnect back left");
  }

  private void awaitConvergence() {
    await()
        .untilAsserted(
            () ->
                assertThat(docker(0, "service ls --format {{.Name}}:{{.Replicas}}").lines())
                    .allMatch(line -> line.matches(".*:(\\d+)/\\1( .*)?")));
  }

  private void awaitState(String service, String state) {
    await()
        .untilAsserted(
            () ->
                assertThat(docker(0, "service ps --format {{.CurrentState}} " + service))
                    .matches(state));
  }

  private void service(String options) {
    docker(0, "service create -d --no-resolve-image --name " + options + IDLE);
  }

  private String docker(int node, String command) {
    return nodes.get(node).ok(command.split(" "));
  }
}
