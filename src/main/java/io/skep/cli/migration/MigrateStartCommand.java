package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Lifetime;
import io.skep.cli.compose.RegistryLogins;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.Table;
import io.skep.migration.ImportStep;
import io.skep.migration.Inventory;
import io.skep.migration.MigrationPlan;
import io.skep.migration.MigrationSteps;
import io.skep.migration.MigrationSteps.StartStep;
import io.skep.migration.Stage;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.DataHosts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code skep migrate start}: migrates ("moves") all services, and this manager, from Docker Swarm.
 * The RECORD steps store the progress in a {@link HostRecord}, so that a run can resume.
 */
@Command(
    name = "start",
    description =
        "On the manager that has made the plan: wait for the other hosts, stop all tasks of Docker"
            + " Swarm, and start them in Skep.")
final class MigrateStartCommand implements Callable<Integer> {
  /** After this wait for the other hosts, the services start on those that have joined. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(90);

  /** How long to wait for services whose data is on a host that is missing or unknown. */
  private static final Duration DATA_HOST_TIMEOUT = Duration.ofSeconds(30);

  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final Consent consent = new Consent();
  @Mixin private final SwarmCapture swarmCapture = new SwarmCapture();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--without",
      paramLabel = "HOST",
      description = "do not wait for this host, which moves later; may be repeated")
  Set<String> excludedHosts = new TreeSet<>();

  @Option(
      names = "--with-registry-auth",
      description = "give the services this user's registry logins; Docker Swarm's cannot be read")
  boolean withRegistryAuth;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      description = "how long to wait for the services to run (default: ${DEFAULT-VALUE})")
  String timeout = "10m";

  @Override
  public Integer call() {
    Duration serviceTimeout = Lifetime.parse("--timeout", timeout);
    return options.run(spec, host -> start(host, serviceTimeout));
  }

  private void start(MigratingHost host, Duration serviceTimeout) throws IOException {
    HostRecord record =
        host.files()
            .read()
            .filter(HostRecord::holdsPlan)
            .orElseThrow(
                () -> new CommandFailed("this host has no plan; run 'skep migrate plan' first"));
    List<StartStep> steps = MigratingHost.requireSteps(MigrationSteps.start(record.stage()));
    SavedSwarmFile file = host.savedSwarmFile(record);
    SavedSwarm saved = file.read();
    for (String name : excludedHosts) {
      if (saved.inventory().nodes().stream().noneMatch(node -> node.hostname().equals(name))) {
        throw new CommandFailed("--without: " + name + " (expected: a host of the plan)");
      }
    }
    boolean isNew = record.stage() == Stage.PLANNED;
    if (isNew) {
      saved = checkPlan(host, consent.dryRun ? saved : reread(host, file, saved));
    }
    if ((isNew || consent.dryRun)
        && !consent.confirm(
            isNew
                ? "stop all tasks once the hosts are ready, and start them again in Skep. 'skep migrate back' leads back"
                : "go on with the migration that has begun",
            WhenScripted.ASKS_OR_FAILS)) {
      return;
    }
    perform(steps, host, record, saved, serviceTimeout);
  }

  private void perform(
      List<StartStep> steps,
      MigratingHost host,
      HostRecord initialRecord,
      SavedSwarm planned,
      Duration serviceTimeout)
      throws IOException {
    SavedSwarmFile file = host.savedSwarmFile(initialRecord);
    DockerSwarm docker = new DockerSwarm(host.engine(), host.progress());
    boolean sendsLogins = withRegistryAuth || initialRecord.sendsLogins();
    HostRecord record = sendsLogins ? initialRecord.withRegistryLogins() : initialRecord;
    SavedSwarm saved = planned;
    Map<String, String> logins = Map.of();
    ArrayNode imported = PlainJson.MAPPER.createArrayNode();
    if (!steps.contains(StartStep.RECORD_PAUSING) && sendsLogins) {
      logins = logins(saved, host.progress());
      host.files().write(record);
    }
    for (StartStep step : steps) {
      switch (step) {
        case AWAIT_HOSTS -> saved = awaitOthers(host, file, saved);
        case RECORD_PAUSING -> {
          logins = sendsLogins ? logins(saved, host.progress()) : logins;
          record =
              host.files()
                  .write(
                      new HostRecord(
                          Stage.PAUSING,
                          record.file(),
                          host.dockerSwarm().info(),
                          List.of(),
                          sendsLogins,
                          null));
        }
        case PAUSE_DOCKER -> saved = pause(host, record, saved, docker);
        case RECORD_STOPPING -> {
          file.write(saved);
          record = host.files().write(record.withStage(Stage.STOPPING));
        }
        case STOP_TASKS -> {
          host.progress().print("Stopping the tasks of Docker Swarm");
          docker.stopTasks(saved.inventory());
        }
        case RECORD_LEAVING -> record = host.recordLeaving(record);
        case LEAVE_DOCKER -> host.leaveDockerSwarm(record);
        case CREATE_SWARM -> {
          ObjectNode addresses = host.dockerSwarm().swarmDir().addresses();
          addresses.put("AdvertiseAddr", EngineMembership.advertiseAddress(record, addresses));
          host.skep().create(saved, addresses);
        }
        case CREATE_OBJECTS -> imported = createObjects(host, record, saved, logins);
        case LABEL_NODES ->
            imported =
                requireNoFailures(
                    newImport(host, saved, logins).run(MigrateStartCommand::isLabelStep),
                    host.progress());
        case RECORD_MOVED -> record = host.files().write(record.withStage(Stage.MOVED));
        case COMPLETE -> awaitServices(host, record, saved, imported, serviceTimeout);
      }
    }
  }

  /** Pauses Docker Swarm and saves its state again. Unpauses and fails if it cannot migrate. */
  private static SavedSwarm pause(
      MigratingHost host, HostRecord record, SavedSwarm before, DockerSwarm docker)
      throws IOException {
    docker.pause();
    SavedSwarm saved =
        before.with(SwarmReader.importSource(host.engine()).withNodes(before.inventory().nodes()));
    List<String> refusals = MigrationPlan.taskRefusals(saved.inventory(), saved.importScope());
    if (!refusals.isEmpty()) {
      docker.restoreAvailability(saved.inventory());
      host.files().write(record.withStage(Stage.PLANNED));
      throw new CommandFailed(
          "nothing was stopped, as the swarm has just changed: " + String.join("; ", refusals));
    }
    return saved;
  }

  private static SavedSwarm checkPlan(MigratingHost host, SavedSwarm saved) throws IOException {
    host.checkCanMigrate();
    PlanReport report = PlanReport.of(saved, host);
    report.printFindings(host.progress().out());
    report.failIfRefused();
    return saved;
  }

  /** Waits for the other hosts while the services still run, and reads the swarm again. */
  private SavedSwarm awaitOthers(MigratingHost host, SavedSwarmFile file, SavedSwarm planned)
      throws IOException {
    if (otherNodes(planned).isEmpty()) {
      return planned;
    }
    Progress progress = host.progress();
    PlanReport.of(planned, host).printCommands(progress.out());
    // the other hosts signal through Docker Swarm
    ReadySignals signals = new ReadySignals(host.engine());
    signals.await(planned, otherNodes(planned), progress);
    signals.stopSignals(progress);
    SavedSwarm saved = reread(host, file, planned); // It may have changed during the wait.
    PlanReport report = PlanReport.of(saved, host);
    if (report.isRefused()) {
      report.printFindings(progress.out());
    }
    report.failIfRefused();
    return saved;
  }

  private SavedSwarm reread(MigratingHost host, SavedSwarmFile file, SavedSwarm previous)
      throws IOException {
    SavedSwarm saved = swarmCapture.read(host, Optional.of(previous));
    if (!saved.id().equals(previous.id())) {
      throw new CommandFailed("the plan is for another swarm; run 'skep migrate plan' again");
    }
    file.write(saved);
    return saved;
  }

  private List<Inventory.Node> otherNodes(SavedSwarm saved) {
    return saved.inventory().nodesUp().stream()
        .filter(
            node -> !node.id().equals(saved.manager()) && !excludedHosts.contains(node.hostname()))
        .toList();
  }

  private static Map<String, String> logins(SavedSwarm saved, Progress progress)
      throws IOException {
    Map<String, String> logins = new TreeMap<>();
    RegistryLogins.of(
            saved.inventory().services().values().stream().map(it -> it.spec().image()),
            line -> progress.print("warning: " + line))
        .forEachEntry((image, login) -> logins.put(image, login.asText()));

    return logins;
  }

  private static SwarmImport newImport(
      MigratingHost host, SavedSwarm saved, Map<String, String> logins) {
    return new SwarmImport(
        saved.inventory(), saved.base64Secrets(), saved.importScope(), host.skep().api(), logins);
  }

  private static boolean isLabelStep(ImportStep step) {
    return step.action() == ImportStep.Action.LABEL;
  }

  private ArrayNode createObjects(
      MigratingHost host, HostRecord record, SavedSwarm saved, Map<String, String> logins)
      throws IOException {
    Progress progress = host.progress();
    ApiClient skep = host.skep().api();
    SwarmImport swarmImport = newImport(host, saved, logins);
    if (!(otherNodes(saved).isEmpty() && record.attachments().isEmpty())) {
      swarmImport.run(step -> !(step.work() instanceof ImportStep.CreateService));
      // Services may depend on standalone containers, so reconnect those first. Then wait for the
      // other hosts, so that not all replicas start on this one.
      new StandaloneContainers(skep).attach(record.attachments());
      MigrationStatus status = new MigrationStatus(saved.inventory(), skep);
      Optional<String> _ =
          progress.await(JOIN_TIMEOUT, () -> status.pendingJoins(otherNodes(saved)));
    }
    ArrayNode steps = requireNoFailures(swarmImport.run(_ -> true), progress);
    if (saved.settings().at("/Spec/EncryptionConfig/AutoLockManagers").asBoolean()) {
      progress.print(
          "The new key to unlock managers, which you must keep: "
              + host.skep().enableAutolockAndGetKey());
    }
    return steps;
  }

  private void awaitServices(
      MigratingHost host,
      HostRecord moved,
      SavedSwarm saved,
      ArrayNode steps,
      Duration serviceTimeout)
      throws IOException {
    Progress progress = host.progress();
    SwarmImport swarmImport = newImport(host, saved, Map.of());
    MigrationStatus status = new MigrationStatus(saved.inventory(), host.skep().api());
    progress.print("Skep has all services");
    // Wait only briefly if data is on hosts that migrate later: those services cannot start.
    List<String> lateHosts = new ArrayList<>(status.missingDataHosts());
    otherNodes(saved).forEach(node -> lateHosts.remove(node.hostname()));
    Optional<String> pending =
        progress.await(
            lateHosts.isEmpty() || serviceTimeout.compareTo(DATA_HOST_TIMEOUT) < 0
                ? serviceTimeout
                : DATA_HOST_TIMEOUT,
            () -> {
              List<String> absent = status.pendingJoins(otherNodes(saved));
              // paused until it gets its labels back
              if (!absent.isEmpty() || status.hasPausedNode()) {
                swarmImport.run(MigrateStartCommand::isLabelStep);
              }
              return absent.isEmpty() ? status.pendingServices(excludedHosts) : absent;
            });
    host.complete(moved);
    // A node that has just joined may not have reported its volumes yet.
    progress
        .await(
            DATA_HOST_TIMEOUT,
            () -> {
              if (!status.pendingDataHosts().isEmpty()) {
                swarmImport.run(MigrateStartCommand::isLabelStep);
              }
              return status.pendingDataHosts();
            })
        .ifPresent(
            what ->
                progress.print(
                    "warning: cannot tell "
                        + what
                        + "; name it with the label "
                        + DataHosts.LABEL));
    ObjectNode result =
        PlainJson.MAPPER.createObjectNode().put("state", pending.isEmpty() ? "moved" : "waiting");
    options.api.print(spec, result.set("steps", steps), _ -> {});
    if (pending.isPresent()) {
      throw new CommandFailed(
          "still waiting for %s%s. See 'skep why SERVICE' and run this again, or run 'skep migrate back'"
              .formatted(
                  pending.get(),
                  lateHosts.isEmpty()
                      ? ""
                      : "; data is on " + String.join(", ", lateHosts) + ", which has not moved"));
    }
    progress.print("The swarm has moved. When everything works, run 'skep migrate finish' here.");
  }

  private static ArrayNode requireNoFailures(ArrayNode steps, Progress progress) {
    ArrayNode failed = PlainJson.MAPPER.createArrayNode();
    for (JsonNode step : steps) {
      if (step.path("action").asText().equals("failed")) {
        failed.add(step);
      }
    }
    if (!failed.isEmpty()) {
      Table.of(failed, "action", "kind", "name", "note").print(progress.out());
      throw new CommandFailed(
          "not all was created in Skep; run this again, or run 'skep migrate back'");
    }
    return steps;
  }
}
