package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.api.PlainBox;
import io.skep.api.service.ServiceChanges;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.ServiceRevisions;
import io.skep.compose.ComposeStack;
import io.skep.entity.CommandResult;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentCommand.CancelDeployment;
import io.skep.entity.deployment.DeploymentCommand.StartDeployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.model.DeploymentId;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.RuntimeTarget;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.deploy.DeploymentForecast;
import io.skep.orchestrator.deploy.DeploymentPlanner;
import io.skep.orchestrator.deploy.ImageSteps;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.OperationDraft;
import io.skep.orchestrator.deploy.draft.PlanningHistory;
import io.skep.orchestrator.deploy.draft.SpecCheck;
import io.skep.orchestrator.deploy.draft.StackDraft;
import io.skep.orchestrator.deploy.draft.StackImages;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.orchestrator.deploy.draft.UndoDraft;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.FinishedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated swarm of three nodes to which stacks are deployed, under the {@link StackLaws}. */
final class StackBench {
  static final DeploymentSpec USUAL = new DeploymentSpec("s", "", "", null, 120, false, true);

  static final String CHAIN =
      """
      a: {image: 'web:1'}
      b: {image: 'web:1', depends_on: {a: {condition: service_healthy}}}
      """;

  /** Takes a name and an image. */
  static final String DATABASE =
      "%s: {image: '%s', volumes: [{type: volume, source: data, target: /d}], deploy: {placement: {constraints: ['node.hostname==n1']}}}\n";

  boolean prunes = true;
  String moreVolumes = "";
  String networks = "";
  final SimulatedSwarm swarm;
  final Map<String, StackOptions.Resolved> resolved = new HashMap<>();

  /** Gives a draft what is known of its images; null if nothing is. */
  @Nullable Function<StackSpec, StackImages> images;

  private boolean overlaps;
  private final StackLaws laws = new StackLaws();
  private final Map<DeploymentId, StackChanges> started = new HashMap<>();

  StackBench(RandomGenerator random) {
    this(random, UnaryOperator.identity());
  }

  /** The same with a defect in each command that the leader plans for a deployment. */
  StackBench(RandomGenerator random, UnaryOperator<PlannedCommand.OfDeployment> defect) {
    swarm = new SimulatedSwarm(random, 200);
    swarm.listen(
        (before, after, event) -> {
          if (!overlaps) {
            laws.onEvent(before, after, event);
          }
        });
    Leases leases = new Leases(() -> 0);
    swarm.equipLeaders(
        leader -> {
          leader.add(
              new Defective(new DeploymentPlanner(Limits.DEFAULT), defect), leader.commands());
          leader.add(leases.startTerm(), leader.commands());
        });
    swarm
        .users()
        .network(
            new NetworkId(swarm.newId()),
            new CreateNetwork(
                new NetworkRequest(
                        "ingress", "overlay", null, null, false, false, true, false, null, null,
                        false, false, null)
                    .spec()),
            swarm.user());
    for (int i = 1; i <= 3; i++) {
      swarm.join(Specs.node("active", Map.of()), Specs.description("n" + i, 4));
    }
    swarm.run(Duration.ofSeconds(3));
  }

  private record Defective(
      DeploymentPlanner real, UnaryOperator<PlannedCommand.OfDeployment> defect)
      implements Planner<DeploymentId> {
    @Override
    public String name() {
      return real.name();
    }

    @Override
    public Plan plan(SwarmView view, DeploymentId id, Instant now) {
      Plan plan = real.plan(view, id, now);
      return new Plan(
          plan.commands().stream()
              .<PlannedCommand>map(each -> defect.apply((PlannedCommand.OfDeployment) each))
              .toList(),
          plan.wakeAt());
    }

    @Override
    public Set<DeploymentId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
      return real.affectedKeys(before, after, event);
    }

    @Override
    public Set<DeploymentId> allKeys(SwarmView view) {
      return real.allKeys(view);
    }
  }

  /**
   * Drafts these services, written as in a Compose model, with the config {@code c} and pruning.
   */
  Draft draft(DeploymentSpec spec, String config, String services) {
    String model =
        "readAs: '%s'\ncompose:\n  x-skep-format: stack\n  volumes: {data: {name: s_data}%s}\n  networks: {%s}\n  configs: {c: {content: %s}}\n  services:\n%s"
            .formatted(
                spec.format() == null ? "" : spec.format(),
                moreVolumes,
                networks,
                config,
                services.indent(4));
    try {
      return draft(spec, ComposeStack.of(spec.stack(), new YAMLMapper().readTree(model)).spec());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Draft draft(DeploymentSpec spec, StackSpec stack) {
    if (images != null) {
      StackImages known = images.apply(stack);
      return known.addFindings(
          StackDraft.of(swarm.view(), spec, stack, known.optionsWithImagePins(), tools()));
    }
    return StackDraft.of(
        swarm.view(),
        spec,
        stack,
        new StackOptions(
            prunes, resolved, false, Map.of(), "compose".equals(spec.format()), KeptImages.NONE),
        tools());
  }

  private StackDraft.Context tools() {
    // Simulated hosts have no files, so their tasks only name configs.
    SpecCheck check =
        (view, sent, _, _) ->
            Optional.of(
                ServiceChanges.validatedSpec(view, sent, null)
                    .withPayloads(
                        it -> it,
                        it ->
                            new ConfigReference(
                                null, new RuntimeTarget(), it.configId(), it.configName())));
    return new StackDraft.Context(new PlainBox(), swarm::newId, check, past(), swarm.user());
  }

  PlanningHistory past() {
    return new PlanningHistory(new FinishedLog(swarm.log().log()).history());
  }

  Draft draft(String services) {
    return draft(USUAL, "one", services);
  }

  Draft undo(DeploymentId id) {
    return UndoDraft.of(
        swarm.view(),
        new DeploymentSpec("s", "", "", id, 120, false, true),
        started.get(id),
        tools());
  }

  /** Drafts an operation on these services, or without any on the whole stack. */
  Draft operation(Operation operation, String... services) {
    return OperationDraft.of(
        swarm.view(),
        USUAL.withOperation(operation),
        Stream.of(services).map(name -> "s_" + name).toList(),
        past(),
        swarm.clock().instant(),
        Limits.DEFAULT);
  }

  DeploymentForecast.Outcome forecast(Draft draft) {
    return DeploymentForecast.of(
        swarm.view(), draft.startEvent(), swarm.user(), ForecastBudget.UNTIMED);
  }

  DeploymentId start(Draft draft) {
    assertThat(draft.problems()).isEmpty();
    DeploymentId id = new DeploymentId(swarm.newId());
    DeploymentStarted start =
        images == null ? draft.startEvent() : ImageSteps.addTo(draft.startEvent(), forecast(draft));
    assertThat(swarm.users().deployment(id, new StartDeployment(start), swarm.user()))
        .isCompletedWithValue(new CommandResult.Done(true));
    started.put(id, draft.changes());
    return id;
  }

  DeploymentId startedFor(int seconds, String services) {
    DeploymentId id = start(draft(services));
    swarm.run(Duration.ofSeconds(seconds));
    return id;
  }

  void cancel(DeploymentId id, boolean rollback) {
    swarm.users().deployment(id, new CancelDeployment("cancelled", rollback), swarm.user());
  }

  Deployment get(DeploymentId id) {
    return swarm.view().shared().deployments().get(id).orElseThrow();
  }

  /** Waits for the end, and does something each second until then. */
  Deployment end(DeploymentId id, Runnable meanwhile) {
    for (int seconds = 0; !get(id).state().hasEnded(); seconds++) {
      if (seconds > 1_800) {
        throw new LawBroken(
            "every deployment ends",
            io.skep.orchestrator.deploy.Progress.of(
                    swarm.view(), id, get(id), swarm.clock().instant(), Limits.DEFAULT)
                .stream()
                .map(each -> each.step().name() + " " + each.stage() + " " + each.detail())
                .toList()
                .toString());
      }
      meanwhile.run();
      swarm.run(Duration.ofSeconds(1));
    }
    return get(id);
  }

  Deployment end(DeploymentId id) {
    return end(id, () -> {});
  }

  /** Carries out a draft that must be predicted to succeed, and must do so. */
  DeploymentId deploy(Draft draft) {
    assertThat(forecast(draft).refusals()).isEmpty();
    assertThat(forecast(draft).ranToEnd()).isTrue();
    DeploymentId id = start(draft);
    assertThat(end(id).failure()).isNull();
    return id;
  }

  DeploymentId deploy(String services) {
    return deploy(draft(services));
  }

  ServiceId id(String name) {
    return swarm.view().serviceNamed("s_" + name).orElseThrow();
  }

  Service service(String name) {
    return swarm.view().service(id(name)).orElseThrow().value();
  }

  ServiceRevisions revisions(ServiceId id) {
    return ServiceRevisions.of(past().history().eventsOf("service|" + id), swarm.view(), id)
        .orElseThrow();
  }

  /** Changes a service as another user would. */
  void edit(String name, UnaryOperator<ServiceSpec> change) {
    laws.excuse();
    swarm
        .users()
        .service(
            id(name),
            new UpdateService(
                change.apply(service(name).spec()),
                service(name).revision(),
                null,
                UpdateService.Source.EDITED),
            swarm.user());
  }

  /** Scales a service as the autoscaler would. */
  void autoscale(String name, long replicas) {
    ServiceSpec spec = StackFile.scaled(service(name).spec(), replicas);
    swarm
        .users()
        .service(
            id(name),
            new ChangeAutomatically(
                Automatic.Kind.SCALING, spec, service(name).revision(), 0, "load", null),
            swarm.user());
  }

  /** Turns the {@link StackLaws} off, which follow one deployment at a time. */
  void allowOverlaps() {
    overlaps = true;
  }

  void remove(String name) {
    laws.excuse();
    swarm.users().service(id(name), new RemoveService(), swarm.user());
  }

  NodeId node(String hostname) {
    return new DisplayNames(swarm.view()).nodeNamed(hostname).orElseThrow();
  }

  void availability(NodeId node, String next) {
    availability(node, next, Map.of());
  }

  void availability(NodeId node, String next, Map<String, String> labels) {
    swarm
        .users()
        .node(
            node,
            new UpdateNode(
                Specs.node(next, labels), swarm.view().node(node).orElseThrow().value().revision()),
            swarm.user());
  }
}
