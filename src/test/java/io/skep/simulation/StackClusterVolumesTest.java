package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.ReferenceResolver;
import io.skep.access.Verb;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.task.Task;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.limit.Limits;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.VolumeSpec;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.deploy.DeploymentForecast;
import io.skep.orchestrator.deploy.DeploymentPlanner;
import io.skep.orchestrator.deploy.Progress;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.DraftPermissions;
import io.skep.orchestrator.runtime.PlannedCommands;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What deployments do with cluster volumes. */
final class StackClusterVolumesTest extends InstantDriverBench {
  private static final String DATABASE =
      """
      services:
        db: {image: 'db:1', volumes: [{type: cluster, source: data, target: /d}]}
      volumes:
        data:
          driver: store
          driver_opts: {tier: ssd}
          x-cluster-spec: {secrets: [{key: token, secret: key}]}
      secrets: {key: {content: hush}}
      """;

  private static final String POOL =
      """
      services:
        db: {image: 'db:1', scale: 2, volumes: [{type: cluster, source: 'group:pool', target: /d}]}
      volumes:
        a: {driver: store, x-cluster-spec: {group: pool}}
        b: {driver: store, x-cluster-spec: {group: pool}}
      """;

  @Test
  void aVolumeIsCreatedOnceWithTheStacksSecret() {
    Draft draft = draft(DATABASE);
    assertThat(draft.fingerprint())
        .isEqualTo(draft(DATABASE).fingerprint())
        .isNotEqualTo(draft(DATABASE.replace("ssd", "hdd")).fingerprint());
    Map<String, String> labels = Map.of(StackSpec.NAMESPACE, "s");
    assertThat(DraftPermissions.of(draft, new Unlabelled()))
        .containsKeys(
            new Action(Verb.CREATE, Kind.CLUSTER_VOLUME, labels),
            new Action(Verb.PRIVILEGED, Kind.CLUSTER_VOLUME, labels),
            new Action(Verb.USE, Kind.VOLUME, Map.of("name", "s_data")),
            new Action(Verb.USE, Kind.SECRET, labels));
    deploy(draft);
    VolumeSpec spec = swarm.view().shared().volumes().get(volume("s_data")).orElseThrow().spec();
    assertThat(spec.clusterVolumeSpec().secrets().getFirst().secret())
        .isEqualTo(swarm.view().shared().named(EntityKind.SECRET, "s_key").orElseThrow());
    assertThat(running(service("s_db")))
        .singleElement()
        .matches(task -> task.writesTo(volume("s_data")));
    assertThat(draft(DATABASE).changes().hasChanges()).isFalse();
    assertThat(
            draft(
                    DATABASE
                        .replace("ssd", "hdd")
                        .replace("{secrets", "{access_mode: {sharing: all}, secrets"))
                .warnings())
        .containsExactly(
            "volume s_data exists with other settings (driver_opts.tier, sharing none instead of all), and stays as it is");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void readersStartWhereTheirWriterHasTo(String node) {
    Draft draft =
        draft(
            """
            services:
              a: {image: 'db:1', scale: 2, volumes: [{type: cluster, source: v, target: /d, read_only: true}]}
              z:
                image: 'db:1'
                depends_on: {a: {condition: service_started}}
                volumes: [{type: cluster, source: v, target: /d}]
                deploy: {placement: {constraints: [node.hostname==%s]}}
            volumes:
              v: {driver: store, x-cluster-spec: {access_mode: {sharing: onewriter}}}
            """
                .formatted(node));
    assertThat(refusals(draft)).isEmpty();
    deploy(draft);
    assertThat(running(service("s_a")))
        .hasSize(2)
        .extracting(Task::nodeId)
        .containsOnly(running(service("s_z")).getFirst().nodeId());
  }

  @Test
  void whatIsMissingIsRefusedByName() {
    assertThat(draft(DATABASE.replace("store", "stor")).problems())
        .containsExactly(
            "volume s_data: no node has the driver stor (expected: one of store:latest)");
    assertThat(draft(DATABASE.replace("secret: key", "secret: lost")).problems())
        .containsExactly("volume s_data: secret not found: lost");
    assertThat(draft(DATABASE.replace("x-cluster-spec", "x-other")).problems())
        .singleElement()
        .asString()
        .startsWith("s_db: there is no cluster volume s_data;");
    assertThat(refusals(draft(POOL.replace("scale: 2", "scale: 3"))))
        .singleElement()
        .asString()
        .contains("1 of its tasks would find no node");
  }

  @Test
  void aDriversErrorFailsTheDeploymentBeforeAServiceChanges() {
    driverError = "store refused CreateVolume (INVALID_ARGUMENT): no tier ssd";
    DeploymentId id = start(draft(DATABASE));
    pass(3);
    assertThat(progress(id))
        .isEqualTo("for volume s_data, which cannot be created: " + driverError);
    assertThat(end(id).failure().reason())
        .isEqualTo("volume s_data cannot be created: " + driverError);
    assertThat(deployment(id).state()).isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(new VolumeSteps(swarm.view(), deployment(id).changes()).existingNames())
        .containsExactly("s_data");
    assertThat(swarm.view().services()).isEmpty();
    assertThat(draft(DATABASE.replace("ssd", "hdd")).problems())
        .singleElement()
        .asString()
        .contains("driver_opts.tier", "docker volume rm s_data");
    driverError = null;
    deploy(draft(DATABASE));
  }

  @Test
  void aSlowDriverHasTimeUntilTheTimeout() {
    driverError = "driver store has not finished CreateVolume in time";
    DeploymentId id = start(draft(DATABASE));
    pass(100);
    assertThat(deployment(id).failure()).isNull();
    assertThat(end(id).failure().reason()).endsWith(driverError);
  }

  @Test
  void aTaskThatWaitsForItsVolumeSaysSo() {
    createVolume("data", null, "single", "none");
    DeploymentId id = start(draft(DATABASE.replace("driver: store", "external: true")));
    while (swarm.view().services().isEmpty()) {
      new DeploymentPlanner(Limits.DEFAULT)
          .plan(swarm.view(), id, swarm.clock().instant())
          .commands()
          .forEach(order -> PlannedCommands.send(swarm.commands(), order, swarm.user()));
    }
    place();
    swarm.view().tasks().keySet().forEach(task -> letWait(task, TaskState.STARTING));
    assertThat(progress(id))
        .isEqualTo("0 of 1 tasks are up (waiting for volume data: it is being detached from n2)");
  }

  @Test
  void neitherAnUndoNorAPruningRemovesAVolume() {
    Draft undo = undo(deploy(draft(DATABASE)));
    assertThat(undo.warnings()).contains("volume s_data stays; an undo deletes no data");
    DeploymentId undone = deploy(undo);
    assertThat(deployment(undone).finished()).allMatch(step -> step.problem() == null);
    deploy(undo(undone));
    Draft pruning = draft("services: {web: {image: 'web:1'}}");
    assertThat(pruning.warnings())
        .containsExactly(
            "s_db no longer mounts s_data; no volume is deleted",
            "volume s_data is not in the files, and stays; --prune deletes no data");
    DeploymentId pruned = deploy(pruning);
    assertThat(volumes()).containsExactly("s_data");
    send(volume("s_data"), new VolumeCommand.RemoveVolume(true));
    assertThat(undo(pruned).problems())
        .singleElement()
        .asString()
        .startsWith("s_db: there is no cluster volume s_data;");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRenamedServiceGetsAVolumeThatCannotBeShared(boolean readOnly) {
    String model = DATABASE.replace("/d}", "/d, read_only: " + readOnly + "}");
    deploy(draft(model));
    Draft renamed = draft(model.replace("db: ", "pg: "));
    assertThat(renamed.warnings())
        .containsExactly("s_pg takes the volume s_data over from s_db, whose tasks stop first");
    deploy(undo(deploy(renamed)));
    assertThat(running(service("s_db"))).hasSize(1);
  }

  @Test
  void aRenamedServiceDoesNotStartOnTheUnusedVolumesOfItsGroup() {
    deploy(draft(POOL));
    String renamed = POOL.replace("db: ", "pg: ");
    assertThat(draft(renamed + "  c: {driver: store, x-cluster-spec: {group: pool}}").problems())
        .singleElement()
        .asString()
        .contains("set the availability of s_c to pause");
    assertThat(draft(renamed).warnings())
        .singleElement()
        .asString()
        .contains("s_db.1 has s_a, s_db.2 has s_b");
    deploy(draft(renamed));
    assertThat(running(service("s_pg"))).hasSize(2);
  }

  @Test
  void aJobThatOthersAwaitIsNotSkippedWhileTheyHoldItsVolume() {
    deploy(draft(DATABASE));
    String model =
        DATABASE.replace(
            "  db: {image: 'db:1',",
            """
              own: {image: 'job:1', deploy: {mode: replicated-job},
                volumes: [{type: cluster, source: data, target: /d}]}
              db: {image: 'db:2', depends_on: {own: {condition: service_completed_successfully}},
            """);
    DeploymentStarted started = draft(model).startEvent();
    DeploymentStarted lenient =
        new DeploymentStarted(
            started.spec().withPendingAllowed(), started.labels(), started.changes());

    assertThat(
            DeploymentForecast.of(swarm.view(), lenient, swarm.user(), ForecastBudget.UNTIMED)
                .refusals())
        .singleElement()
        .asString()
        .contains("s_own", "volume s_data is in use by s_db.1");
  }

  @Test
  void otherLabelsOfASecretWithADriverAreRolledOut() {
    String model =
        """
        services: {web: {image: 'web:1', secrets: [{source: key}]}}
        secrets: {key: {driver: vault, labels: {path: one}}}
        """;
    deploy(draft(model));
    assertThat(draft(model).changes().payloads()).isEmpty();
    Draft changed = draft(model.replace("one", "two"));
    assertThat(changed.changes().payloads())
        .extracting(it -> it.object().name())
        .containsExactly("s_key.v2");
    assertThat(changed.changes().services()).allMatch(step -> step.changesService());
  }

  private String progress(DeploymentId id) {
    return Progress.of(swarm.view(), id, deployment(id), swarm.clock().instant(), Limits.DEFAULT)
        .getFirst()
        .detail();
  }

  private record Unlabelled() implements ReferenceResolver {
    @Override
    public NetworkSpec network(String target) {
      return new NetworkRequest(
              target, "overlay", null, null, false, false, false, false, null, null, false, false,
              null)
          .spec();
    }

    @Override
    public PayloadSpec secret(String id) {
      return new PayloadSpec(id, Map.of(StackSpec.NAMESPACE, "s"), null, null);
    }

    @Override
    public List<VolumeSpec> volumes(ClusterMount mount) {
      return List.of();
    }

    @Override
    public PayloadSpec config(String id) {
      throw new AssertionError("the service has no config");
    }
  }
}
