package io.skep.multijvm.names;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The hosts h0 and h1, on which Docker Swarm and Skep are asked the same things. */
final class TwoHosts {
  private TwoHosts() {}

  interface Asking {
    Map<String, String> on(List<EngineHost> hosts) throws IOException;
  }

  /** Asks on new hosts, in a LAN with a name server. */
  static Map<String, String> ask(Asking asking) throws IOException {
    try (Lan lan = Lan.start();
        OutsideNameServer _ = new OutsideNameServer(lan);
        EngineHost first = EngineHost.start("h0", lan, "", 0);
        EngineHost second = EngineHost.start("h1", lan, "", 0)) {
      return asking.on(List.of(first, second));
    }
  }

  /** Makes the first node a manager and the second its worker. */
  static void formSwarm(List<EngineHost> hosts, List<DockerCli> nodes) {
    DockerCli manager = nodes.getFirst();
    String address = hosts.getFirst().address();
    manager.ok("swarm", "init", "--advertise-addr", address);
    nodes.getLast().join(manager, "worker", "--advertise-addr", hosts.getLast().address(), address);
  }

  /** Asks until the answers are the same twice, and leaves them in {@code target/NAME.txt}. */
  static Map<String, String> settled(String name, Callable<Map<String, String>> survey)
      throws IOException {
    Map<String, String> answers =
        await(name)
            .untilSteady(
                Duration.ofSeconds(10),
                () -> {
                  try {
                    return survey.call();
                  } catch (IllegalStateException unanswered) {
                    return Map.of("failure", unanswered.toString()); // It counts if it lasts.
                  }
                });
    assertThat(answers).doesNotContainKey("failure");
    Files.write(
        Path.of("target", name + ".txt"),
        answers.entrySet().stream().map(each -> each.getKey() + " = " + each.getValue()).toList());
    return answers;
  }
}
