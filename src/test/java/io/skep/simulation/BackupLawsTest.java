package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.diagnosis.verdict.DataFault;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Decision;
import io.skep.model.Release;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.data.VolumeRecord;
import io.skep.model.spec.BackupLabels;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.orchestrator.data.BackupRestore;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.state.LocalData;
import io.skep.state.VolumeBackups;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A backup job follows the data, and a restored service never runs on an empty volume. */
final class BackupLawsTest {
  private static final String VOLUME = "data";
  private static final Mount READ_ONLY =
      new Mount("volume", VOLUME, "/data", true, null, null, null, null, null, null);

  private SimulatedSwarm swarm;
  private HostDisks disks;
  private DataActs acts;
  private final List<HostDisk> hosts = new ArrayList<>();
  private Specs job;
  private ServiceId db;
  private long rows;

  /** The rows that the latest run of the job has found. */
  private Set<Long> repository = Set.of();

  private final Set<String> seen = new HashSet<>();

  private void begin(int seed, int replicas) {
    swarm = new SimulatedSwarm(Seeds.generator(seed), Simulate.STEPS);
    disks = new HostDisks(swarm);
    acts = new DataActs(swarm, disks, new DataLedger(swarm, disks), hosts);
    new Administrator(swarm).initialize(Release.CURRENT.format());
    IntStream.range(0, 3).mapToObj(this::join).forEach(hosts::add);
    swarm.run(Duration.ofSeconds(3));
    db = deploy(Specs.replicated("db", replicas).image(Images.GOOD).mounting(Specs.volume(VOLUME)));
    pass(8);
    job = Specs.job("backup", replicas, replicas).image(Images.GOOD_JOB);
  }

  private HostDisk join(int number) {
    NodeSpec spec = Specs.node("active", Map.of());
    return disks.add(
        swarm.join(
            number == 0 ? spec.withRole(NodeRole.MANAGER) : spec,
            Specs.description("n" + number, 8)));
  }

  private ServiceId deploy(ServiceSpec plain) {
    ServiceSpec spec = plain.withLabel(DataLaws.OTHERS, "");
    ServiceId id =
        swarm.view().serviceNamed(spec.name()).orElseGet(() -> new ServiceId(swarm.newId()));
    swarm
        .users()
        .service(
            id,
            swarm
                .view()
                .service(id)
                .<ServiceCommand>map(
                    it -> new ServiceCommand.UpdateService(spec, it.value().revision()))
                .orElse(new ServiceCommand.CreateService(spec)),
            swarm.user());
    return id;
  }

  private void backUp() {
    job = job.forced();
    deploy(
        job.mounting(READ_ONLY)
            .withLabel(BackupLabels.BACKUP, "true")
            .withLabel(BackupLabels.RESTORE, "restore"));
  }

  /** Lets time pass, in which the containers that run read and write their volumes. */
  private void pass(int seconds) {
    for (int step = 0; step < seconds * 4; step++) {
      swarm.run(Duration.ofMillis(250));
      for (HostDisk host : disks.all()) {
        if (!host.node.isOff()) {
          host.node.running().forEach(container -> work(host, container.name()));
        }
      }
    }
  }

  private void work(HostDisk host, String container) {
    HostDisk.Stored volume = host.volumes().get(VOLUME);
    boolean hasRows = volume != null && !volume.rows.isEmpty();
    if (container.startsWith("db.")) {
      assertThat(hasRows || repository.isEmpty()).as("%s has its rows", container).isTrue();
      host.volumes().computeIfAbsent(VOLUME, _ -> new HostDisk.Stored()).rows.add(++rows);
    } else if (container.startsWith("backup.run.")) {
      String task = container.substring(container.lastIndexOf('.') + 1);
      host.put(BackupLabels.restoredName(VOLUME, task), repository);
    } else if (seen.add(container)) {
      assertThat(hasRows).as("%s finds the rows", container).isTrue();
      repository = Set.copyOf(volume.rows);
    }
  }

  private BackupRestore restore() {
    LocalData data = new LocalData(swarm.view());
    return new BackupRestore(data, data.service("db").orElseThrow());
  }

  /** Does what the command does before it waits, unless a restore is under way. */
  private void startRestore() {
    if (restore().plan(1L, null) instanceof BackupRestore.Plan plan
        && restore().findRestoreTask(plan).isEmpty()) {
      TaskId id = new TaskId(swarm.newId());
      RunRequest run =
          new RunRequest(
              List.of("restore"),
              null,
              null,
              null,
              null,
              null,
              null,
              false,
              false,
              true,
              false,
              false,
              plan.slot());
      if (OneOffs.create(
              swarm.view(), swarm.view().serviceNamed("backup").orElseThrow(), id, run, plan.node())
          instanceof Decision.Accepted<TaskEvent.TaskCreated>(var events)) {
        swarm.log().task(id, new TaskCommand.CreateTask(events.getFirst()), swarm.user());
        pass(2);
        swarm.log().task(id, new TaskCommand.SetDesiredState(TaskState.COMPLETE), swarm.user());
      }
    }
  }

  private void finishRestore() {
    if (restore().plan(1L, null) instanceof BackupRestore.Plan plan) {
      restore()
          .findRestoreTask(plan)
          .ifPresent(run -> acts.repair("db", _ -> restore().finish(run)));
    }
  }

  private VolumeRecord current() {
    LocalData data = new LocalData(swarm.view());
    return data.recordsOf("db").stream()
        .filter(it -> !data.usersNeedingData(it).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private HostDisk home() {
    return hosts.stream()
        .filter(
            host ->
                host.node.id().equals(new LocalData(swarm.view()).currentNode(current().host())))
        .findFirst()
        .orElseThrow();
  }

  private List<Task> running() {
    return swarm.view().tasksOf(db).stream()
        .map(id -> swarm.view().task(id).orElseThrow().value())
        .filter(Task::isRunning)
        .toList();
  }

  private boolean lacksBackup() {
    return new VolumeBackups(new LocalData(swarm.view())).lacksBackup(current());
  }

  @Test
  void aLostSlotWaitsBeyondTheDefaultAndIsRestoredOnAnotherNode() {
    begin(1, 1);
    assertThat(lacksBackup()).isTrue();
    backUp();
    pass(8);
    assertThat(lacksBackup()).isFalse();
    HostDisk lost = home();
    lost.node.powerOff();
    swarm.run(Duration.ofMinutes(10));
    assertThat(running()).isEmpty();
    assertThat(variables())
        .containsEntry(BackupLabels.DATA_SINCE, current().dataSince().toString())
        .containsEntry(BackupLabels.DATA_PRESENT, "false");

    startRestore();
    finishRestore();
    pass(1);
    assertThat(running()).as("before the command has completed").isEmpty();
    pass(5);
    finishRestore();
    pass(10);

    assertThat(running()).hasSize(1);
    assertThat(home()).isNotSameAs(lost);
    assertThat(home().volumes().get(VOLUME).rows).containsAll(repository);
    assertThat(lacksBackup()).isFalse();
    assertThat(DataFault.of(swarm.view(), "db")).isEmpty();
  }

  private Map<String, String> variables() {
    return ((BackupRestore.Plan) restore().plan(1L, null)).environment();
  }

  @Test
  void aFreshVolumeWithTheSameNameHasNoBackup() {
    begin(1, 1);
    backUp();
    pass(8);
    Instant since = current().dataSince();
    HostDisk host = home();
    for (String name : List.of("db", "backup")) {
      swarm
          .users()
          .service(
              swarm.view().serviceNamed(name).orElseThrow(),
              new ServiceCommand.RemoveService(),
              swarm.user());
    }
    pass(20);
    host.volumes().remove(VOLUME);
    repository = Set.of();
    db = deploy(Specs.replicated("db", 1).image(Images.GOOD).mounting(Specs.volume(VOLUME)));
    pass(20);

    assertThat(running()).hasSize(1);
    assertThat(current().lastBackup()).isNull();
    assertThat(current().dataSince()).isAfter(since);
    backUp();
    pass(8);
    assertThat(variables())
        .containsEntry(BackupLabels.DATA_SINCE, current().dataSince().toString())
        .containsEntry(BackupLabels.DATA_PRESENT, "true");
  }

  @Test
  void aJobWithAsManyReplicasReachesTheDataOfEachSlot() {
    begin(2, 3);
    backUp();
    pass(8);

    assertThat(new LocalData(swarm.view()).recordsOf("db"))
        .hasSize(3)
        .allSatisfy(
            record ->
                assertThat(record.lastBackup().slot() + 1)
                    .isEqualTo(record.users().getFirst().slot()));
  }

  @Test
  void aFailedRunIsNoBackupAndARemovedJobMakesNone() {
    begin(3, 1);
    job = job.image("jobfail:1").restart("none", Duration.ZERO, 0, Duration.ZERO);
    backUp();
    pass(8);
    assertThat(current().lastBackup()).isNull();

    job = job.image(Images.GOOD_JOB);
    backUp();
    pass(8);
    swarm
        .users()
        .service(
            swarm.view().serviceNamed("backup").orElseThrow(),
            new ServiceCommand.RemoveService(),
            swarm.user());
    pass(2);
    assertThat(current().lastBackup()).isNotNull();
    assertThat(lacksBackup()).isTrue();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("skep.simulation.seeds", 24));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void noSequenceBacksUpOrServesAnEmptyVolume(int seed) {
    begin(seed, 1);
    backUp();
    pass(8);
    Instant since = current().dataSince();
    Chance chance = new Chance(Seeds.generator(seed));
    for (int step = 0; step < 16; step++) {
      int number = chance.below(3);
      SimulatedNode node = hosts.get(number).node;
      switch (chance.below(9)) {
        case 0, 1 -> backUp();
        case 2 -> acts.move("db");
        case 3 -> node.powerOff();
        case 4 -> node.powerOn();
        case 5 -> swarm.killLeader();
        case 6 -> startRestore();
        case 7 -> finishRestore();
        default -> reinstall(number);
      }
      pass(chance.any(0, 1, 4, 20));
    }
    hosts.forEach(host -> host.node.powerOn());
    pass(60);
    for (int attempt = 0; attempt < 2 && running().isEmpty(); attempt++) {
      startRestore();
      pass(6);
      finishRestore();
      pass(15);
    }
    assertThat(running()).as(() -> swarm.trace().toString()).hasSize(1);
    assertThat(current().dataSince()).isNotNull().isEqualTo(since);
    Replay.check(swarm.log().log(), swarm.view(), false);
  }

  private void reinstall(int number) {
    if (number > 0) {
      SimulatedNode old = hosts.get(number).node;
      old.expelled();
      swarm.users().node(old.id(), new NodeCommand.RemoveNode(true), swarm.user());
      hosts.set(number, join(number));
    }
  }
}
