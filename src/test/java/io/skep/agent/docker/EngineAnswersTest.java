package io.skep.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.Tasks;
import io.skep.agent.engine.ContainerRequest;
import io.skep.model.image.PullFailure;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NodeNetwork;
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

  /** The answers have the forms of Engine 29.7.2 with the containerd store. */
  @ParameterizedTest
  @CsvSource({
    "403, error from registry: Your token has expired. Log in again., LOGIN_REFUSED",
    "401, error from registry: No permission for this manifest, LOGIN_REFUSED",
    "500, unknown: unexpected status from HEAD request to http://r:1/v2: 401 , LOGIN_REFUSED",
    "404, failed to resolve reference: app:1: not found, MISSING",
    "500, unknown: unexpected status from HEAD request to http://r:401/v2: 429 Too Many Requests, OTHER"
  })
  void aRefusedLoginIsKnownWhateverTheRegistrysWords(int status, String words, PullFailure kind)
      throws IOException {
    try (JsonServer server = new JsonServer();
        DockerEngine engine = engine(server)) {
      server.answer("/images/create", status, "{'message':'" + words + "'}");
      Throwable failure = catchThrowable(() -> engine.pull("app", null, () -> {}));
      assertThat(PullFailure.of(PullFailure.SEPARATOR + failure.getMessage())).hasValue(kind);
    }
  }

  /** Engine 29 shows no subnets of a configuration network, so tasks got an arbitrary one. */
  @Test
  void theSubnetOfAConfigurationNetworkIsReadFromASample() throws IOException {
    try (JsonServer server = new JsonServer();
        EngineApi api = new EngineApi(URI.create(server.url().replace("http", "tcp")))) {
      server.answer("/version", "{'ApiVersion':'1.55'}");
      server.answer(
          "/networks/here", "{'ConfigOnly':true,'IPAM':{'Config':null},'Options':{'parent':'e0'}}");
      server.answer(
          "/networks/skep-sample-n1", "{'Id':'s1','IPAM':{'Config':[{'Subnet':'10.77.0.0/24'}]}}");
      NetworkSpec spec = EngineApi.JSON.readValue("{\"Driver\":\"macvlan\"}", NetworkSpec.class);

      JsonNode settings =
          new ConfigNetwork(new EngineNetworks(api), "here")
              .settingsFor(new NodeNetwork("n1", spec, null, null));

      assertThat(settings.at("/IPAM/Config/0/Subnet").asText()).isEqualTo("10.77.0.0/24");
      assertThat(settings.at("/Options/parent").asText()).isEqualTo("e0");
      assertThat(server.requests("/networks/s1")).as("its removal").hasSize(1);
    }
  }

  /** Engine 29 rejected every task in a network made with {@code --subnet 10.1.0.5/24}. */
  @ParameterizedTest
  @CsvSource({"10.1.0.5/24, 10.1.0.0/24", "fd00::5/64, fd00::/64", "010.1.0.0/24, 10.1.0.0/24"})
  void aBlockIsSentWithoutTheBitsOfAHost(String stored, String sent) throws IOException {
    try (JsonServer server = new JsonServer();
        EngineApi api = new EngineApi(URI.create(server.url().replace("http", "tcp")))) {
      server.answer("/version", "{'ApiVersion':'1.55'}");
      String body = "{\"IPAM\":{\"Config\":[{\"Subnet\":\"%1$s\",\"IPRange\":\"%1$s\"}]}}";
      new EngineNetworks(api).create(EngineApi.JSON.readTree(body.formatted(stored)));
      assertThat(server.requests("/networks/create"))
          .containsExactly("/networks/create " + body.formatted(sent));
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
