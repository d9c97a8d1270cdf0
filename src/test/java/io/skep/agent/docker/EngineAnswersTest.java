package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.agent.Tasks;
import io.skep.agent.engine.ContainerRequest;
import io.skep.model.spec.container.DnsConfig;
import io.skep.model.spec.container.Mount;
import io.skep.protocol.AssignedTask;
import io.skep.testbed.JsonServer;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the agent makes of answers that the engines of the tests do not give. */
final class EngineAnswersTest {
  private static DockerEngine engine(JsonServer server) {
    server.answer("/version", "{'ApiVersion':'1.47'}");
    return new DockerEngine(URI.create(server.url().replace("http", "tcp")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "name=selinux | \"Binds\":[\"/run/0:/key:ro,Z\"]",
        "name=apparmor | \"Source\":\"/run/0\""
      })
  void anEngineWithSelinuxIsAskedToLabelSecrets(String option, String sent) throws IOException {
    try (JsonServer server = new JsonServer();
        DockerEngine engine = engine(server)) {
      server.answer("/info", "{'SecurityOptions':['" + option + "']}");
      AssignedTask task = Tasks.of("t1");
      engine.create(
          ContainerRequest.of(
              task, Tasks.container(task), List.of(Mount.bind("/run/0", "/key", true))));
      assertThat(server.requests("/containers/create").getFirst())
          .contains(sent)
          .containsOnlyOnce("/run/0");
    }
  }

  /** Engine 29 refuses the whole container for such a text, which earlier releases stored. */
  @Test
  void aNameServerThatIsNoAddressIsNotSent() throws IOException {
    try (JsonServer server = new JsonServer();
        DockerEngine engine = engine(server)) {
      AssignedTask task = Tasks.of("t1");
      DnsConfig dns = new DnsConfig(List.of("10.206.0.53:53", "", "192.0.2.1"), null, null);
      engine.create(ContainerRequest.of(task, Tasks.container(task).withDnsConfig(dns), List.of()));
      assertThat(server.requests("/containers/create").getFirst())
          .contains("\"Dns\":[\"192.0.2.1\"]");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'errorDetail':{'message':'no space'}}",
        "{'error':'no space'}",
        "{'errorDetail':{'code':1},'error':'no space'}"
      })
  void aPullFailsByEitherField(String last) throws IOException {
    try (JsonServer server = new JsonServer();
        DockerEngine engine = engine(server)) {
      server.answer("/images/create", "{'status':'Pulling'}" + last);
      assertThatThrownBy(() -> engine.pull("app", null, () -> {})).hasMessage("no space");
    }
  }
}
