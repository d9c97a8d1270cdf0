package io.skep.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.RawClient;
import io.skep.api.http.Router;
import io.skep.api.proxy.EngineProxy;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeSpec;
import io.skep.simulation.Specs;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The API explains why a task is in its state. */
final class ExplainTest extends ApiBench {
  @Override
  void serve(Router.Builder routes, EngineProxy local) {
    SkepApiRoutes.add(routes, world, KEYS_KEPT, Runnable::run);
  }

  /** Creates the service, and returns the explanation for its only task. */
  private JsonNode explained(Specs specs) throws IOException {
    ActiveSwarm swarm = world.activeSwarm().orElseThrow();
    ServiceId id = new ServiceId("service-of-the-test");
    Meta meta =
        new Meta(Instant.now(), Principal.system("test"), Cause.command("create", "a test"));
    swarm.commands().service(id, new CreateService(specs.build()), meta);
    world.settle();
    TaskId task = swarm.view().current().tasksOf(id).iterator().next();
    try (RawClient client = facade.client()) {
      client.send("GET /skep/v1/tasks/" + task + "/explain HTTP/1.1\r\nHost: d\r\n\r\n");
      RawClient.Answer answer = client.answer("GET");
      assertThat(answer.status()).as(answer.body()).isEqualTo(200);
      return new ObjectMapper().readTree(answer.body());
    }
  }

  @Test
  void aPlacedTasksDecisionIsMadeAgainFromTheJournal() throws IOException {
    JsonNode told = explained(Specs.replicated("web", 1).constraints("node.role==manager"));
    assertThat(told.path("source").asText()).isEqualTo("journal");
    assertThat(told.path("nodes")).hasSize(1);
    JsonNode node = told.path("nodes").path(0);
    assertThat(node.path("id")).isEqualTo(told.path("decision").path("node"));
    assertThat(node.path("chosen").asBoolean()).isTrue();
    assertThat(node.path("rank").asInt()).isEqualTo(1);
    assertThat(node.path("filters")).isNotEmpty().allMatch(f -> f.path("passes").asBoolean());
    assertThat(node.path("ranking").path("tasksOfService").asInt()).isZero();
  }

  @Test
  void thePlanOfADrainListsTheServicesOfTheNodeAndChangesNothing() throws IOException {
    String node = explained(Specs.replicated("web", 1)).at("/decision/node").asText();
    long index = world.activeSwarm().orElseThrow().view().current().index();
    JsonNode plan =
        new ObjectMapper().readTree(client.get("/skep/v1/nodes/" + node + "/drain-plan").body());
    assertThat(plan.at("/services/0/service/name").asText()).isEqualTo("web");
    assertThat(plan.at("/services/0/moves/0/action").asText()).isEqualTo("stop");
    assertThat(plan.at("/services/0/tasks/0/action").asText()).isEqualTo("wait");
    assertThat(world.activeSwarm().orElseThrow().view().current().index()).isEqualTo(index);
    assertThat(client.get("/skep/v1/nodes/nowhere/drain-plan").status()).isEqualTo(404);
  }

  /** Users often know the slot of a task, but not its id. */
  @Test
  void aTaskIsFoundByItsSlot() throws IOException {
    JsonNode told = explained(Specs.replicated("web", 1));
    assertThat(client.get("/skep/v1/tasks/web.1/explain").body())
        .contains(told.path("task").asText());
  }

  /**
   * The message must tell whether a node is down, paused or drained; "not available for new tasks"
   * does not.
   */
  @Test
  void aDrainedNodeIsCalledSo() throws IOException {
    ActiveSwarm swarm = world.activeSwarm().orElseThrow();
    Meta meta = new Meta(Instant.now(), Principal.system("test"), Cause.command("drain", "a test"));
    swarm
        .commands()
        .node(
            world.localStatus().node().orElseThrow(),
            new UpdateNode(new NodeSpec(null, Map.of(), "manager", "drain"), 1),
            meta);
    JsonNode told = explained(Specs.replicated("web", 1));
    assertThat(told.at("/nodes/0/filters/0/reason").asText()).isEqualTo("drained");
  }

  @Test
  void aWaitingTaskIsToldWhichFilterRefusesEachNode() throws IOException {
    JsonNode told = explained(Specs.replicated("web", 1).constraints("node.role==worker"));
    assertThat(told.path("source").asText()).isEqualTo("present");
    assertThat(told.path("error").asText()).contains("no suitable node");
    JsonNode node = told.path("nodes").path(0);
    assertThat(node.path("fits").asBoolean()).isFalse();
    assertThat(node.path("chosen").asBoolean()).isFalse();
    assertThat(node.path("filters"))
        .filteredOn(filter -> !filter.path("passes").asBoolean())
        .singleElement()
        .satisfies(filter -> assertThat(filter.path("reason").asText()).isNotBlank());
  }

  /** Without agents, a trace still ends at the first thing that managers know to be wrong. */
  @Test
  void aTraceNamesWhatStopsAConnection() throws IOException {
    explained(Specs.replicated("web", 1));
    String trace = "/skep/v1/networks/trace?from=";
    assertThat(client.get(trace + "outside&to=:8080").body())
        .contains("no service publishes port 8080/tcp", "\"works\":false");
    assertThat(client.get(trace + "outside&to=web").body()).contains("publishes no port");
    assertThat(client.get(trace + "web.1&to=web").body()).contains("web.1 is ");
    RawClient.Answer unknown = client.get(trace + "nobody&to=web");
    assertThat(unknown.status()).isEqualTo(404);
    assertThat(unknown.body()).contains("no task, service or container is called nobody");
  }
}
