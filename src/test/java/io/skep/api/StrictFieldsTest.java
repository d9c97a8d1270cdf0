package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.network.NetworkRoutes;
import io.skep.api.proxy.EngineProxy;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.testbed.LocalDaemon;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One service with the name server {@code 10.206.0.53:53} was stored, and from then on {@code
 * docker service ls} of version 29 printed only an error. So it was with every text that clients
 * parse.
 */
final class StrictFieldsTest extends ApiBench {
  private static final String CONTAINER = "/TaskTemplate/ContainerSpec";
  private static final String UNREADABLE =
      "'DNSConfig':{'Nameservers':['10.206.0.53:53','192.0.2.1']},"
          + "'Privileges':{'Seccomp':{'Mode':'custom','Profile':'e30'}}";

  @BeforeEach
  void answerAsAnEngineWithoutNetworks() {
    engine.does(GoldenWireTest::withoutNetworks);
  }

  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    NetworkRoutes.add(routes, local, world);
    super.serve(routes, local);
  }

  private static JsonNode json(String text) {
    return LocalDaemon.json(text.replace('\'', '"'));
  }

  private static JsonNode service(String fields) {
    return json("{'Name':'s','TaskTemplate':{'ContainerSpec':{'Image':'a'," + fields + "}}}");
  }

  private static JsonNode network(String pool) {
    return json("{'Name':'n','Driver':'overlay','IPAM':{'Config':[{" + pool + "}]}}");
  }

  private RawClient.Answer post(String path, JsonNode json) throws IOException {
    String body = json.toString();
    return client.ask("POST", path, body);
  }

  private JsonNode get(String path) throws IOException {
    return LocalDaemon.json(client.get(path).body());
  }

  private RawClient.Answer update(JsonNode spec) throws IOException {
    return post("/services/s/update?version=" + get("/services/s").at("/Version/Index"), spec);
  }

  private ActiveSwarm swarm() {
    return world.activeSwarm().orElseThrow();
  }

  private Meta meta() {
    return swarm().history().eventsAfter(0, 1).getFirst().recorded().meta();
  }

  /** Stores a service without the API's checks, as an earlier release did. */
  private void store(JsonNode service) {
    ServiceSpec spec = ServiceSpecs.normalize(DockerMapper.read(service, ServiceSpec.class), "");
    swarm().commands().service(new ServiceId("s1"), new CreateService(spec), meta());
    world.settle();
  }

  private TaskSpec storedTemplate() {
    return swarm()
        .view()
        .current()
        .service(new ServiceId("s1"))
        .orElseThrow()
        .value()
        .spec()
        .taskTemplate();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'DNSConfig':{'Nameservers':['::1','10.206.0.53:53']} | name server \"10.206.0.53:53\"",
        "'DNSConfig':{'Nameservers':['010.0.0.1']} | name server \"010.0.0.1\"",
        "'Privileges':{'Seccomp':{'Mode':'custom','Profile':'{}'}} | seccomp profile \"{}\"",
        "'Privileges':{'Seccomp':{'Profile':'e30'}} | seccomp profile \"e30\""
      })
  void aNewOneIsRefusedInACreateAndInAnUpdate(String fields, String words) throws IOException {
    RawClient.Answer created = post("/services/create", service(fields));
    String good = "'DNSConfig':{'Nameservers':['','fe80::1%eth0']}";
    assertThat(post("/services/create", service(good)).status()).isEqualTo(201);

    assertThat(new RawClient.Answer[] {created, update(service(fields))})
        .allSatisfy(
            answer -> {
              assertThat(answer.status()).isEqualTo(400);
              assertThat(LocalDaemon.json(answer.body()).path("message").asText())
                  .startsWith("invalid " + words + " (expected: ");
            });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'Subnet':'010.1.0.0/24' | 010.1.0.0/24",
        "'Subnet':'10.1.0.0/24','IPRange':'10.1.0.0/025' | 10.1.0.0/025",
        "'Subnet':'10.1.0.0/24','Gateway':'10.1.9' | 10.1.9",
        "'Subnet':'10.1.0.0/24','AuxiliaryAddresses':{'a':'router'} | router"
      })
  void aNetworkWithOneIsRefused(String pool, String value) throws IOException {
    assertThat(post("/networks/create", network(pool)).body()).contains("invalid", value);
    assertThat(client.get("/networks/n").status()).isEqualTo(404);
  }

  @Test
  void aStoredServiceIsShownReadably() throws IOException {
    store(service(UNREADABLE));
    assertThat(update(service(UNREADABLE + ",'User':'u'")).status()).isEqualTo(200);

    JsonNode listed = get("/services").get(0);
    assertThat(
            new JsonNode[] {
              listed.at("/Spec" + CONTAINER),
              listed.at("/PreviousSpec" + CONTAINER),
              get("/services/s?insertDefaults=true").at("/Spec" + CONTAINER),
              get("/tasks").at("/0/Spec/ContainerSpec")
            })
        .allSatisfy(
            shown -> {
              assertThat(shown.at("/DNSConfig/Nameservers")).isEqualTo(json("['','192.0.2.1']"));
              assertThat(shown.at("/Privileges/Seccomp/Profile").asText()).isEqualTo("e30=");
            });
  }

  @ParameterizedTest
  @CsvSource({"e30", "{}"})
  void aClientThatSendsBackWhatItReadChangesNoTask(String profile) throws IOException {
    store(service(UNREADABLE.replace("e30", profile)));
    TaskSpec before = storedTemplate();
    ObjectNode spec = (ObjectNode) get("/services/s").path("Spec");
    spec.withObject("/Mode/Replicated").put("Replicas", 2);

    assertThat(update(spec).status()).isEqualTo(200);

    assertThat(get("/services/s").at("/Spec/Mode/Replicated/Replicas").asInt()).isEqualTo(2);
    assertThat(storedTemplate()).isEqualTo(before);
  }

  @Test
  void aStoredOneCanBeReplacedButOnlyByAGoodOne() throws IOException {
    store(service(UNREADABLE));
    assertThat(update(service(UNREADABLE.replace(":53", ":54"))).status()).isEqualTo(400);
    assertThat(update(service(UNREADABLE.replace(":53", ""))).status()).isEqualTo(200);
    assertThat(storedTemplate().containerSpec().dnsConfig().nameservers())
        .containsExactly("10.206.0.53", "192.0.2.1");
  }

  @Test
  void aStoredNetworkIsShownReadablyAlsoInItsTasks() throws IOException {
    JsonNode old = network("'Subnet':'010.1.0.0/24','AuxiliaryAddresses':{'a':'router'}");
    var create = new CreateNetwork(DockerMapper.read(old, NetworkRequest.class).spec());
    swarm().commands().network(new NetworkId("n1"), create, meta());
    ObjectNode spec = (ObjectNode) service("'User':'u'");
    spec.withArray("/TaskTemplate/Networks").addObject().put("Target", "n1");
    store(spec);

    assertThat(get("/networks/n").at("/IPAM/Config/0"))
        .isEqualTo(
            json("{'Subnet':'10.1.0.0/24','Gateway':'10.1.0.1','AuxiliaryAddresses':{'a':''}}"));
    assertThat(get("/tasks").findValuesAsText("Subnet"))
        .containsExactly("10.1.0.0/24", "10.1.0.0/24");
  }
}
