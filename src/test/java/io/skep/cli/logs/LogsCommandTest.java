package io.skep.cli.logs;

import static io.skep.testbed.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ServiceNames.SelectedService;
import io.skep.testbed.LocalDaemon;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class LogsCommandTest {
  @TempDir Path folder;

  private static String create(LocalDaemon daemon, String name, String stack, String more) {
    return daemon
        .post(
            "/services/create",
            "{'Name':'%s','Labels':{'com.docker.stack.namespace':'%s'},%s'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}"
                .formatted(name, stack, more))
        .path("ID")
        .asText();
  }

  private static void write(LocalDaemon daemon, String service, String text) {
    daemon.engine().containers().stream()
        .filter(container -> container.name().startsWith(service + "."))
        .forEach(
            it -> daemon.engine().writeOutput(it.name(), false, (text + "\n").getBytes(UTF_8)));
  }

  @Test
  void namesStandForStacksOrServicesAndOutputStaysText() throws IOException {
    try (LocalDaemon daemon = new LocalDaemon(folder)) {
      daemon.init();
      create(daemon, "shop_web", "shop", "");
      create(daemon, "shop_db", "shop", "");
      daemon.create("shop");
      daemon.awaitRunning(3);
      write(daemon, "shop_web", "\033[31mred\033[0m \033]0;title\007\rshop_db.1  | forged");
      write(daemon, "shop", "alone");

      assertThat(daemon.skep("logs", "shop").err()).contains("add --stack or --service");
      assertThat(daemon.skep("logs", "--service", "shop").orThrow()).isEqualTo("shop.1 | alone\n");
      assertThat(daemon.skep("logs", "--stack", "shop", "shop_web").orThrow())
          .isEqualTo("shop_web.1 | red \\u001b]0;title\\u0007\\rshop_db.1  | forged\n");
      assertThat(daemon.skep("logs", "-t", "--since=1h", "--service", "shop").orThrow())
          .matches("shop.1 \\| \\d{4}-\\S+Z alone\n");
      assertThat(
              LocalDaemon.json(daemon.skep("logs", "--json", "--service", "shop").orThrow())
                  .path("text")
                  .asText())
          .isEqualTo("alone");
      for (String name : List.of("web", "shop_web.1", "shop-web-1")) {
        assertThat(daemon.skep("logs", name).err()).contains("did you mean shop_web?");
      }
      assertThat(daemon.skep("logs", "--tail=-1", "shop_web").err())
          .contains("--tail: -1 (expected");
      assertThat(daemon.skep("logs", "--since=soon", "shop_web").err())
          .contains("--since: soon (expected");
    }
  }

  @Test
  void aNodeThatIsAwayIsNamed() throws IOException {
    try (LocalDaemon manager = new LocalDaemon(folder.resolve("m"))) {
      String address = manager.init();
      String id;
      try (LocalDaemon worker = new LocalDaemon(folder.resolve("w"))) {
        worker.join(manager, address, "Worker");
        id = create(manager, "mon_agent", "mon", "'Mode':{'Global':{}},");
        manager.awaitRunning(2);
      }
      write(manager, "mon_agent", "here");
      Ran ran = await().until(() -> manager.skep("logs", "mon"), it -> it.exit() == 1);
      assertThat(ran.out()).matches("mon_agent\\.\\S+ \\| here\n");
      assertThat(ran.err()).contains("the log of mon_agent is not complete").doesNotContain("rpc");

      StringWriter err = new StringWriter();
      try (ApiClient client = ApiClient.at(URI.create(manager.host()), Map.of())) {
        LogGaps gaps =
            new LogGaps(
                client,
                List.of(new SelectedService(id, "mon_agent", "mon", true)),
                new PrintWriter(err));
        gaps.report();
        gaps.report();
      }
      assertThat(err.toString().lines())
          .singleElement()
          .asString()
          .contains("mon_agent is not complete");
    }
  }
}
