package io.skep.simulation;

import static io.skep.simulation.BuildBench.ONE;
import static io.skep.simulation.BuildBench.THREE;
import static io.skep.simulation.BuildBench.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.orchestrator.image.ImageDelivery;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Images that no registry has reach the nodes that need them, and old tasks wait for that. */
final class ImageDeliveryTest {
  private static final String WEB = "web: {image: shop, deploy: {replicas: %d}}";

  private BuildBench bench = new BuildBench(Seeds.generator(1));

  private DeploymentId release(PinnedImage image, int replicas) {
    bench.build("m1", image);
    return bench.stacks.start(bench.stacks.draft(WEB.formatted(replicas)));
  }

  private void deploy(PinnedImage image, int replicas) {
    assertThat(bench.stacks.end(release(image, replicas)).failure()).isNull();
  }

  private Set<NodeId> nodes(String... hosts) {
    return Stream.of(hosts).map(bench.stacks::node).collect(Collectors.toSet());
  }

  private void run(int seconds) {
    bench.swarm.run(Duration.ofSeconds(seconds));
  }

  private void switchOff(NodeId id) {
    bench.swarm.nodes().stream()
        .filter(node -> node.id().equals(id))
        .forEach(SimulatedNode::powerOff);
  }

  @Test
  void onlyTheNodesOfItsTasksGetAnImage() {
    deploy(ONE, 1);
    assertThat(bench.images.holders(ONE))
        .containsOnly(bench.stacks.node("m1"), bench.running().getFirst().nodeId());
    bench.stacks.edit("web", spec -> StackFile.scaled(spec, 3L));
    run(10);
    assertThat(bench.images.holders(ONE)).isEqualTo(nodes("m1", "n1", "n2", "n3"));
  }

  private static String stack(int release) {
    return """
        web: {image: shop, environment: {V: "%1$d"}}
        blog: {image: "%2$s", environment: {V: "%1$d"}}
        zine: {image: "%2$s", environment: {V: "%1$d"}}
        """
        .formatted(release, TWO.reference());
  }

  /** Runs three services on n1. Returns a list for the tasks that then land without their image. */
  private List<Task> crowd() {
    nodes("n2", "n3").forEach(node -> bench.stacks.availability(node, "pause"));
    bench.build("m1", ONE);
    bench.images.holders(TWO).addAll(nodes("m1"));
    bench.stacks.deploy(stack(1));
    nodes("n2", "n3").forEach(node -> bench.stacks.availability(node, "active"));
    List<Task> waiting = new ArrayList<>();
    bench.swarm.listen(
        (_, after, _) ->
            after.tasks().values().stream()
                .map(Versioned::value)
                .filter(task -> task.state() == TaskState.ASSIGNED)
                .filter(
                    task ->
                        !bench
                            .images
                            .holders(PinnedImage.ofTask(task.spec()).orElseThrow())
                            .contains(task.nodeId()))
                .forEach(waiting::add));
    return waiting;
  }

  @Test
  void updatesSideBySideLandWhereTheirImagesAre() {
    Seeds.check(
        8,
        random -> {
          bench = new BuildBench(random);
          List<Task> waiting = crowd();
          bench.build("m1", THREE);

          bench.stacks.deploy(stack(2));

          assertThat(bench.image()).isEqualTo(THREE.reference());
          assertThat(waiting).isEmpty();
        });
  }

  @Test
  void aForcedUpdateSpreadsTasksAfterTheirImage() {
    List<Task> waiting = crowd();

    bench.stacks.edit("web", spec -> StackFile.forcing(spec, 1));
    run(30);

    assertThat(bench.running().getFirst().nodeId()).isNotEqualTo(bench.stacks.node("n1"));
    assertThat(waiting).isEmpty();
  }

  @Test
  void aSingleReplicaOnTheBuilderHasASecondCopyBeforeItStarts() {
    bench.stacks.availability(bench.stacks.node("m1"), "active");
    bench.build("m1", ONE);
    DeploymentId id =
        bench.stacks.start(
            bench.stacks.draft(
                "web: {image: shop, deploy: {placement: {constraints: [node.hostname==m1]}}}"));
    bench.swarm.listen(
        (_, after, _) ->
            assertThat(after.services().isEmpty() || bench.images.holders(ONE).size() == 2)
                .isTrue());
    assertThat(bench.stacks.end(id).failure()).isNull();
    assertThat(bench.images.holders(ONE)).isEqualTo(nodes("m1", "m2"));
  }

  @Test
  void aLostCopyIsMadeAgain() {
    deploy(ONE, 1);
    NodeId builder = bench.stacks.node("m1");
    switchOff(builder);
    run(120);
    assertThat(bench.images.holders(ONE)).filteredOn(node -> !node.equals(builder)).hasSize(2);
  }

  @Test
  void aFullDiskFailsTheDeploymentBeforeAnyTaskStops() {
    deploy(ONE, 3);
    List<Task> before = bench.running();
    bench.images.fullDisks.addAll(nodes("n2"));
    Deployment failed = bench.stacks.end(release(TWO, 3));
    assertThat(failed.state()).isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(Objects.requireNonNull(failed.failure()).reason())
        .isEqualTo("the image " + TWO.tag() + " cannot be sent to n2 (n2: no space left)");
    assertThat(bench.running()).isEqualTo(before);
  }

  /** Its daemon had died with the leadership, and the deployment failed for its sake. */
  @Test
  void aNodeThatIsAwayIsPassedOver() {
    NodeId away = bench.stacks.node("n2");
    var _ =
        bench
            .swarm
            .users()
            .node(
                away,
                new NodeCommand.SetNodeStatus(
                    new NodeStatus(NodeState.UNKNOWN, NodeStatus.SILENT, null)),
                bench.swarm.user());

    assertThat(errorWithout(away, nodes("n1", "n2"))).isEmpty();
    assertThat(errorWithout(away, nodes("n2")))
        .startsWith("no second copy can be kept: n2 is away, and the image")
        .contains("no space left");
  }

  @Test
  void aNodeWhoseEngineHasStoppedIsPassedOver() {
    NodeId sick = bench.stacks.node("n2");
    bench.swarm.nodes().stream()
        .filter(node -> node.id().equals(sick))
        .forEach(node -> node.sickWith(NodeCondition.Type.ENGINE_UNAVAILABLE));
    run(60);

    assertThat(errorWithout(sick, nodes("n1", "n2"))).isEmpty();
  }

  /**
   * Runs a delivery in which one node is silent, only m1 has the image, and only targets have room.
   */
  private String errorWithout(NodeId silent, Set<NodeId> targets) {
    SwarmView view = bench.swarm.view();
    ImageDelivery delivery =
        new ImageDelivery(ONE, targets, ImageDelivery.MinCopies.TWO, List.of());
    int silences = 0;
    while (true) {
      switch (delivery.next(view)) {
        case ImageDelivery.Step.End(String error) -> {
          return error;
        }
        case ImageDelivery.Step.Pause _ -> {}
        case ImageDelivery.Step.Query(List<NodeId> asked) -> {
          for (NodeId node : asked) {
            if (node.equals(silent)) {
              delivery.recordNoResponse(node, "not connected", ++silences < 3);
            } else {
              delivery.recordResponse(node, nodes("m1").contains(node));
            }
          }
        }
        case ImageDelivery.Step.Send(List<ImageDelivery.Route> ways) -> {
          for (ImageDelivery.Route way : ways) {
            if (targets.contains(way.to())) {
              delivery.recordSuccess(way);
            } else {
              delivery.recordFailure(way, "no space left", false);
            }
          }
        }
      }
    }
  }

  @Test
  void anotherSenderIsTried() {
    bench.images.sickSenders.addAll(nodes("m1"));
    bench.images.holders(ONE).addAll(nodes("n3"));
    deploy(ONE, 3);
    assertThat(bench.images.sent)
        .extracting(ImageDelivery.Route::from)
        .containsOnly(bench.stacks.node("n3"));
  }

  @Test
  void withoutRoomForASecondCopyOnlyAllowPendingDeploys() {
    bench.images.fullDisks.addAll(nodes("m2", "n1", "n2", "n3"));
    assertThat(Objects.requireNonNull(bench.stacks.end(release(ONE, 0)).failure()).reason())
        .startsWith("no second copy can be kept")
        .contains("no space left", "--allow-pending");
    DeploymentId lenient =
        bench.stacks.start(
            bench.stacks.draft(StackBench.USUAL.withPendingAllowed(), "one", WEB.formatted(0)));
    assertThat(bench.stacks.end(lenient).failure()).isNull();
  }

  @Test
  void anUpdateToAnImageThatNoNodeHasPausesAndStopsNothing() {
    deploy(ONE, 3);
    List<Task> before = bench.running();
    bench.stacks.edit("web", spec -> spec.withImage(TWO.reference()));
    run(30);
    assertThat(
            bench
                .stacks
                .service("web")
                .hasUpdateMessage(
                    "update paused due to a missing image: no node has the image " + TWO.tag()))
        .isTrue();
    assertThat(bench.running()).isEqualTo(before);
  }

  @Test
  void suchAnUpdateIsRolledBackIfItsServiceSaysSo() {
    bench.build("m1", ONE);
    bench.stacks.deploy("web: {image: shop, deploy: {update_config: {failure_action: rollback}}}");
    List<Task> before = bench.running();
    bench.stacks.edit("web", spec -> spec.withImage(TWO.reference()));
    run(30);
    assertThat(bench.image()).isEqualTo(ONE.reference());
    assertThat(bench.running()).isEqualTo(before);
  }

  @Test
  void anUndoReturnsToTheOldBuildUnlessItIsGone() {
    deploy(ONE, 2);
    DeploymentId second = release(TWO, 2);
    bench.stacks.end(second);
    List<Task> before = bench.running();
    Set<NodeId> had = Set.copyOf(bench.images.holders(ONE));
    bench.images.holders(ONE).clear();
    assertThat(
            Objects.requireNonNull(
                    bench.stacks.end(bench.stacks.start(bench.stacks.undo(second))).failure())
                .reason())
        .startsWith("no node has the image " + ONE.tag());
    assertThat(bench.running()).isEqualTo(before);
    bench.images.holders(ONE).add(had.iterator().next());
    bench.stacks.deploy(bench.stacks.undo(second));
    assertThat(bench.image()).isEqualTo(ONE.reference());
  }

  /** Leaders die, transfers break and disks are full. */
  @Test
  void aTaskStopsOnlyForAnImageThatHasArrived() {
    Seeds.check(
        8,
        random -> {
          bench = new BuildBench(random);
          Chance chance = bench.swarm.chance();
          int replicas = 1 + chance.below(3);
          deploy(ONE, replicas);
          bench.images.breaks = chance.any(0.0, 0.3);
          for (PinnedImage next : List.of(TWO, THREE)) {
            bench.images.fullDisks.clear();
            if (chance.below(3) == 0) {
              bench.images.fullDisks.addAll(nodes(chance.any("n1", "n2", "n3")));
            }
            List<Task> before = bench.running();
            DeploymentId id = release(next, replicas);
            AtomicInteger deaths = new AtomicInteger();
            Deployment end =
                bench.stacks.end(
                    id,
                    () -> {
                      if (chance.below(4) == 0 && deaths.incrementAndGet() <= 3) {
                        bench.swarm.killLeader();
                      }
                      if (!bench.running().equals(before)) {
                        assertThat(bench.images.holders(next)).hasSizeGreaterThan(replicas);
                      }
                    });
            if (end.failure() == null) {
              assertThat(bench.images.holders(next))
                  .containsAll(bench.running().stream().map(Task::nodeId).toList());
              assertThat(bench.image()).isEqualTo(next.reference());
            } else {
              assertThat(bench.running()).isEqualTo(before);
            }
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrashedTaskComesBackWithItsImageWhileAnotherIsMissing(boolean rollsBack) {
    deploy(ONE, 1);
    if (rollsBack) {
      deploy(TWO, 1);
      bench.images.holders(ONE).clear();
      Service service = bench.stacks.service("web");
      bench
          .swarm
          .log()
          .service(
              bench.stacks.id("web"),
              new ServiceCommand.RollBackService(
                  service.revision(),
                  new UpdateStatus(
                      "rollback_started",
                      bench.swarm.clock().instant(),
                      null,
                      "manually requested rollback")),
              bench.swarm.user());
    } else {
      bench.stacks.edit("web", spec -> spec.withImage(TWO.reference()));
    }
    run(30);
    Task before = bench.running().getFirst();
    bench.swarm.nodes().forEach(SimulatedNode::crashOne);
    run(30);
    assertThat(bench.running())
        .singleElement()
        .isNotEqualTo(before)
        .extracting(Task::spec)
        .isEqualTo(before.spec());
  }
}
