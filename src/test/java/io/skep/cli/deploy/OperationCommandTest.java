package io.skep.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.memory.Call;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class OperationCommandTest {
  private static final String SERVICE =
      "{'Name':'%s','Labels':{%s},'UpdateConfig':{'Monitor':1000000},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}";

  private static long pulls(LocalDaemon daemon) {
    return daemon.engine().calls().stream()
        .filter(call -> call.operation() == Call.Operation.PULL)
        .count();
  }

  @Test
  void aServiceWithoutAStackRestartsWithoutAPullAndStopsAlone(@TempDir Path folder)
      throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder)) {
      daemon.init();
      daemon.post("/services/create", SERVICE.formatted("shop", ""));
      daemon.post(
          "/services/create", SERVICE.formatted("shop_web", "'com.docker.stack.namespace':'shop'"));
      daemon.awaitRunning(2);
      assertThat(daemon.skep("stop", "shop").err()).contains("add --stack or --service");

      long pulls = pulls(daemon);
      daemon.skep("restart", "--service", "shop").orThrow();
      assertThat(pulls(daemon)).isPositive().isEqualTo(pulls);

      assertThat(daemon.skep("stop", "--stack", "shop").orThrow()).contains("service shop_web");
      assertThat(daemon.get("/services/shop").toString()).doesNotContain("io.skep.stopped");
      assertThat(daemon.skep("stop", "shop_web").orThrow()).contains("nothing to stop");
      daemon.skep("stop", "--service", "shop").orThrow();
      assertThat(daemon.get("/tasks").findValuesAsText("State")).containsOnly("shutdown");
    }
  }

  @Test
  void theChoiceOfOverlapIsKeptInTheLog(@TempDir Path folder) throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder)) {
      daemon.init();
      daemon.post("/services/create", SERVICE.formatted("shop", ""));
      daemon.awaitRunning(1);

      daemon.skep("stop", "--service", "shop").orThrow();
      daemon.skep("start", "--service", "shop", "--overlap").orThrow();
      daemon.skep("stop", "--service", "shop", "--no-overlap").orThrow();

      assertThat(daemon.skep("log", "--json").orThrow().lines())
          .filteredOn(line -> line.contains("DeploymentStarted"))
          .map(line -> LocalDaemon.json(line).at("/data/spec/overlap").asText("absent"))
          .containsExactly("absent", "true", "false");
    }
  }
}
