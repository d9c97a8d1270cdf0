package io.skep.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.testbed.LocalDaemon;
import org.junit.jupiter.api.Test;

/** How {@code skep drain} learns from a plan which services would leave their data. */
final class DrainDataTest {
  private final ObjectNode planOfRelease040 =
      (ObjectNode)
          LocalDaemon.json(
              """
              {"services": [
                {"service": {"name": "db"}, "moves": [{"leftBehind": [{"volume": "rows"}]}]},
                {"service": {"name": "web"}, "moves": [{"action": "start"}]}],
               "deployments": [{"stack": "s", "withData": ["db", "s_queue"]}]}
              """);

  @Test
  void aPlanWithoutTheVerdictIsJudgedByItsDetails() {
    assertThat(DrainCommand.servicesLeavingData(planOfRelease040)).containsExactly("db", "s_queue");
  }

  @Test
  void theVerdictOfTheManagerComesBeforeTheDetails() {
    planOfRelease040.putArray("leavesData").add("web");
    assertThat(DrainCommand.servicesLeavingData(planOfRelease040)).containsExactly("web");
  }
}
