package io.skep.command.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.network.NetworkRejection.InUseByTask;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.node.NodeRejection.LastManager;
import io.skep.entity.node.NodeRejection.QuorumLoss;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceRejection.NoPortLeft;
import io.skep.entity.service.ServiceRejection.PortTaken;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeSpec;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.LiveView;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Admission rules in cases that the simulation rarely reaches. */
final class RulesTest {
  private static final ServiceId WEB = new ServiceId("web");
  private static final ServiceId SHOP = new ServiceId("shop");
  private static final NetworkId NET = new NetworkId("net");

  private final LiveView live = new LiveView();
  private final InMemoryCommands commands = new InMemoryCommands(live);

  @BeforeEach
  void makeTheRoutingMesh() {
    NetworkSpec mesh = NetworkSpec.initial().getFirst();
    assertThat(refused(commands.network(new NetworkId("mesh"), new CreateNetwork(mesh), meta())))
        .isEmpty();
  }

  private static Meta meta() {
    return new Meta(Life.START, Principal.system("test"), Cause.command("r1", "test"));
  }

  private static Optional<Rejection> refused(CompletionStage<CommandResult> outcome) {
    return outcome.toCompletableFuture().join() instanceof CommandResult.Refused refused
        ? Optional.of(refused.why())
        : Optional.empty();
  }

  private static ServiceSpec publishing(String name, List<PortConfig> ports) {
    ServiceSpec plain = Specs.service(name, 1);
    return new ServiceSpec(
        name,
        plain.labels(),
        plain.taskTemplate(),
        plain.mode(),
        null,
        null,
        null,
        new EndpointSpec("vip", ports));
  }

  private static PortConfig port(long published) {
    return new PortConfig(null, "tcp", 80, published, "ingress");
  }

  private Optional<Rejection> create(ServiceId id, ServiceSpec spec) {
    return refused(commands.service(id, new CreateService(spec), meta()));
  }

  /** Otherwise the port of another service would be assigned again. */
  @Test
  void noPortIsPickedWhereNoneIsLeft() {
    assertThat(create(WEB, publishing("web", Collections.nCopies(2_768, port(0))))).isEmpty();
    assertThat(create(SHOP, publishing("shop", List.of(port(0))))).contains(new NoPortLeft());
    assertThat(create(SHOP, publishing("shop", List.of(port(30_000)))))
        .contains(new PortTaken(30_000, "web", "web", true));
    assertThat(create(SHOP, publishing("shop", List.of(port(8080))))).isEmpty();
  }

  /** The rules must also apply to the earlier spec of a rollback. */
  @Test
  void aServiceDoesNotGoBackToAPortThatAnotherHas() {
    ServiceSpec first = publishing("web", List.of(port(80)));
    assertThat(create(WEB, first)).isEmpty();
    ServiceSpec second = publishing("web", List.of());
    assertThat(refused(commands.service(WEB, new UpdateService(second, 1), meta()))).isEmpty();
    assertThat(create(SHOP, publishing("shop", List.of(port(80))))).isEmpty();
    UpdateStatus back = new UpdateStatus("rollback_started", null, null, null);
    RollBackToRevision revert = new RollBackToRevision(first, 1, 2, back, null);
    assertThat(refused(commands.service(WEB, revert, meta())))
        .contains(new PortTaken(80, "shop", "shop", true));
  }

  /** Tasks of a removed service do not keep the network in use; in Swarm they do. */
  @Test
  void aNetworkStaysWhileTasksOfAServiceRunInIt() {
    NetworkSpec bridge = NetworkSpec.initial().getLast();
    refused(commands.network(NET, new CreateNetwork(bridge), meta()));
    ServiceSpec spec = Specs.serviceIn("net", "web");
    assertThat(create(WEB, spec)).isEmpty();
    TaskCreated task =
        new TaskCreated(
            WEB,
            "web",
            Map.of(),
            1,
            null,
            1,
            Objects.requireNonNull(spec.taskTemplate()),
            null,
            TaskState.RUNNING,
            null,
            null);
    refused(commands.task(new TaskId("t1"), new CreateTask(task), meta()));
    refused(commands.service(WEB, new UpdateService(Specs.service("web", 1), 1), meta()));
    assertThat(refused(commands.network(NET, new RemoveNetwork(), meta())))
        .contains(new InUseByTask("net", "t1"));
    refused(commands.service(WEB, new RemoveService(), meta()));
    assertThat(refused(commands.network(NET, new RemoveNetwork(), meta()))).isEmpty();
  }

  /**
   * Otherwise two of four managers could be demoted in a row while a third one does not respond.
   */
  @Test
  void whoWasDemotedAMomentAgoIsNoManagerWhoAnswers() {
    for (String each : List.of("a", "b", "c", "d")) {
      JoinNode join =
          new JoinNode(node("manager"), null, new NodeStatus("ready", null, null), null);
      refused(commands.node(new NodeId(each), join, meta()));
    }
    Quorum withoutD =
        managers -> {
          List<String> chosen =
              List.of("a", "b", "c", "d").stream()
                  .filter(each -> managers.test(new NodeId(each)))
                  .toList();
          return chosen.stream().filter(each -> !each.equals("d")).count() > chosen.size() / 2;
        };
    assertThat(demotion("c", withoutD)).isEmpty();
    refused(commands.node(new NodeId("c"), new UpdateNode(node("worker"), 1), meta()));
    assertThat(demotion("b", withoutD)).contains(new QuorumLoss());
    assertThat(demotion("d", withoutD)).isEmpty();
    refused(commands.node(new NodeId("d"), new UpdateNode(node("worker"), 1), meta()));
    refused(commands.node(new NodeId("b"), new UpdateNode(node("worker"), 1), meta()));
    assertThat(demotion("a", withoutD)).contains(new LastManager());
  }

  private Optional<Rejection> demotion(String id, Quorum quorum) {
    UpdateNode command = new UpdateNode(node("worker"), 1);
    return ManagerRules.of(live.current(), new NodeId(id), command, quorum).check(live.current());
  }

  private static NodeSpec node(String role) {
    return new NodeSpec(null, Map.of(), role, "active");
  }
}
