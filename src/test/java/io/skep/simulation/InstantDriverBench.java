package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.api.PlainBox;
import io.skep.api.service.ServiceChanges;
import io.skep.compose.ComposeStack;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.entity.volume.VolumeStep;
import io.skep.model.DeploymentId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.CsiInfo;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.deploy.DeploymentForecast;
import io.skep.orchestrator.deploy.DeploymentPlanner;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.PlanningHistory;
import io.skep.orchestrator.deploy.draft.StackDraft;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.orchestrator.deploy.draft.UndoDraft;
import io.skep.orchestrator.runtime.PlannedCommands;
import io.skep.orchestrator.volume.VolumeCall;
import io.skep.orchestrator.volume.VolumeCalls;
import io.skep.orchestrator.volume.VolumePlanner;
import io.skep.testdata.FinishedLog;
import io.skep.testdata.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Three nodes with the driver {@code store}, which answers at once. */
abstract class InstantDriverBench extends LawBench {
  final List<NodeId> nodes = new ArrayList<>();

  /** What the driver answers to a creation; null if it succeeds. */
  String driverError;

  private final Map<DeploymentId, StackChanges> started = new HashMap<>();
  private final IdSource ids = new IdSource(Seeds.generator(3));

  InstantDriverBench() {
    List.of("n1", "n2", "n3").forEach(name -> nodes.add(join(name)));
  }

  final NodeId join(String name) {
    NodeId id = new NodeId(ids.next());
    NodeDescription description =
        Specs.description(name, 4).withDrivers(List.of(new CsiInfo("store:latest", name, 0, null)));
    swarm
        .commands()
        .node(
            id,
            new NodeCommand.JoinNode(
                Specs.node("active", Map.of()), description, Specs.status(true), null),
            swarm.user());
    return id;
  }

  VolumeId createVolume(String name, String group, String scope, String sharing) {
    VolumeId id = new VolumeId(ids.next());
    AccessMode mode = new AccessMode(scope, sharing, new AccessMode.MountVolume(null, null), null);
    VolumeSpec spec =
        new VolumeSpec(
            name, "store", null, null, new ClusterVolumeSpec(group, mode, null, null, null, null));
    send(id, new VolumeCommand.CreateVolume(spec));
    pass(1);
    return id;
  }

  void send(VolumeId id, VolumeCommand command) {
    swarm.commands().volume(id, command, swarm.user());
  }

  static Mount cluster(String source, boolean readOnly) {
    return new Mount("cluster", source, "/d", readOnly, null, null, null, null, null, null);
  }

  VolumeId volume(String name) {
    return swarm.view().shared().volumes().named(name).orElseThrow();
  }

  Set<String> volumes() {
    return swarm.view().shared().volumes().names().keySet();
  }

  ServiceId service(String name) {
    return swarm.view().serviceNamed(name).orElseThrow();
  }

  /** Lets all duties work for so many seconds. */
  void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      for (long before = -1; before != swarm.view().index(); ) {
        before = swarm.view().index();
        carryOut(new DeploymentPlanner(Limits.DEFAULT));
        place();
        carryOut(new VolumePlanner());
        swarm.view().shared().volumes().all().keySet().stream()
            .flatMap(id -> VolumeCalls.due(swarm.view(), id).stream())
            .forEach(call -> send(call.volume(), call.recordCommand(answer(call))));
        if (before == swarm.view().index()) {
          swarm.agents().step();
        }
      }
      swarm.clock().advance(Duration.ofSeconds(1));
    }
  }

  private <K> void carryOut(Planner<K> planner) {
    Instant now = swarm.clock().instant();
    for (K key : planner.allKeys(swarm.view())) {
      for (PlannedCommand order : planner.plan(swarm.view(), key, now).commands()) {
        // The agents of this bench start containers without waiting for a grant.
        if (!(order instanceof PlannedCommand.ToTask)) {
          PlannedCommands.send(
              swarm.commands(),
              order,
              new Meta(now, Principal.system(planner.name()), order.recordedCause()));
        }
      }
    }
  }

  private VolumeEvent answer(VolumeCall call) {
    return switch (call.step()) {
      case CREATE ->
          driverError == null
              ? new VolumeEvent.VolumeProvisioned(
                  new VolumeInfo(0, null, call.volume().value(), null), true)
              : new VolumeEvent.VolumeFailed(VolumeStep.CREATE, null, driverError);
      case ATTACH -> new VolumeEvent.VolumeAttached(call.node(), Map.of());
      case MOUNT -> new VolumeEvent.VolumeMounted(call.node());
      case UNMOUNT ->
          call.tasks().isEmpty()
              ? new VolumeEvent.VolumeUnmounted(call.node())
              : new VolumeEvent.VolumeReturned(call.node(), call.tasks());
      case DETACH -> new VolumeEvent.VolumeDetached(call.node());
      case DELETE -> throw new AssertionError("nothing here may delete a volume");
    };
  }

  /** Puts a task into the state in which its node waits for a volume. */
  void letWait(TaskId id, TaskState state) {
    TaskStatus status =
        new TaskStatus(
            swarm.clock().instant(),
            state,
            "starting",
            "waiting for volume data: it is being detached from n2",
            null,
            null);
    swarm.commands().task(id, new TaskCommand.SetTaskStatus(status), swarm.user());
  }

  /** Lets the managers work, and no agent. */
  void place() {
    while (swarm.managers().step()) {
      swarm.check();
    }
  }

  /** Drafts the stack {@code s} from a Compose model, with pruning. */
  Draft draft(String model) {
    try {
      JsonNode body = new YAMLMapper().readTree("compose:\n" + model.indent(2));
      return StackDraft.of(
          swarm.view(),
          StackBench.USUAL,
          ComposeStack.of("s", body).spec(),
          new StackOptions(true, Map.of(), false, Map.of(), false, KeptImages.NONE),
          tools());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Draft undo(DeploymentId id) {
    return UndoDraft.of(
        swarm.view(),
        new DeploymentSpec("s", "", "", id, 120, false, true),
        started.get(id),
        tools());
  }

  private StackDraft.Context tools() {
    return new StackDraft.Context(
        new PlainBox(),
        ids::next,
        (view, sent, _, _) -> Optional.of(ServiceChanges.validatedSpec(view, sent, null)),
        new PlanningHistory(new FinishedLog(swarm.commands().log()).history()),
        swarm.user());
  }

  List<String> refusals(Draft draft) {
    return DeploymentForecast.of(
            swarm.view(), draft.startEvent(), swarm.user(), ForecastBudget.UNTIMED)
        .refusals();
  }

  DeploymentId start(Draft draft) {
    assertThat(draft.problems()).isEmpty();
    assertThat(refusals(draft)).isEmpty();
    DeploymentId id = new DeploymentId(ids.next());
    swarm
        .commands()
        .deployment(id, new DeploymentCommand.StartDeployment(draft.startEvent()), swarm.user());
    started.put(id, draft.changes());
    return id;
  }

  Deployment deployment(DeploymentId id) {
    return swarm.view().shared().deployments().get(id).orElseThrow();
  }

  Deployment end(DeploymentId id) {
    for (int i = 0; i < 300 && !deployment(id).state().hasEnded(); i++) {
      pass(1);
    }
    return deployment(id);
  }

  DeploymentId deploy(Draft draft) {
    DeploymentId id = start(draft);
    assertThat(end(id).failure()).isNull();
    assertThat(deployment(id).state()).isEqualTo(DeploymentState.SUCCEEDED);
    return id;
  }
}
