package io.skep.api.run;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.transport.DockerHttpClient.Request;
import io.skep.agent.engine.Engine;
import io.skep.api.http.ListenAddress;
import io.skep.cli.Main;
import io.skep.cli.client.ApiClient;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A one-off task beside its service's other features. */
@Tag("integration")
final class RunBesideTest {
  private static final String CREDENTIALS =
      Base64.getUrlEncoder()
          .encodeToString(
              "{\"username\":\"u\",\"password\":\"p\"}".getBytes(StandardCharsets.UTF_8));
  private static final String WEB =
      """
      {"Name":"web","Mode":{"Replicated":{"Replicas":0}},
       "TaskTemplate":{"ContainerSpec":{"Image":"a:1"}}}""";

  private final List<Object> pulledWith = new CopyOnWriteArrayList<>();

  @Test
  void itHasTheRegistrysCredentialsAndItsFailureIsNoneOfTheService(@TempDir Path folder)
      throws IOException {
    try (LocalDaemon daemon =
            new LocalDaemon(
                folder.resolve("m"),
                ListenAddress.parse("unix://" + folder + "/none"),
                this::watched);
        ApiClient api = ApiClient.at(URI.create(daemon.host()), Map.of())) {
      daemon.init();
      api.send(Request.Method.POST, "/services/create", WEB, Map.of("X-Registry-Auth", CREDENTIALS))
          .close();
      await().until(() -> daemon.get("/nodes").at("/0/Status/State").asText().equals("ready"));

      String container =
          LocalDaemon.run(
                  Main.commandLine(), "run", "-H", daemon.host(), "-d", "web", "--", "migrate")
              .orThrow()
              .strip();

      assertThat(pulledWith).containsExactly(CREDENTIALS);
      assertThat(daemon.skep("ps").orThrow()).contains("web.run.1");
      assertThat(daemon.get("/tasks")).isEmpty();
      daemon.engine().crash(container, 3);
      await().until(() -> daemon.skep("log", "--service", "web").out().contains("exit code 3"));
      assertThat(daemon.skep("why", container).orThrow()).containsOnlyOnce(" ran migrate");
      for (String command : List.of("health", "undo", "why web", "what-if --from 1h")) {
        assertThat(daemon.skep(command.split(" ")).out())
            .as(command)
            .isNotEmpty()
            .doesNotContain("web.run", "exit");
      }
    }
  }

  private Engine watched(Engine engine) {
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (_, method, arguments) -> {
              if (method.getName().equals("pull")) {
                pulledWith.add(arguments[1]);
              }
              try {
                return method.invoke(engine, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
