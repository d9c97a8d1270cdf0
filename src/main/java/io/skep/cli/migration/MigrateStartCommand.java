package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Lifetime;
import io.skep.cli.compose.RegistryLogins;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.InScript;
import io.skep.cli.output.Table;
import io.skep.migration.ImportStep;
import io.skep.migration.Inventory;
import io.skep.migration.MigrationPlan;
import io.skep.migration.MigrationSteps;
import io.skep.migration.MigrationSteps.Start;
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

/** {@code skep migrate start}: migrates all services, and this manager, from Docker Swarm. */
@Command(
    name = "start",
    description =
        "On the manager that has made the plan: wait for the other hosts, stop all tasks of Docker"
            + " Swarm, and start them in Skep.")
final class MigrateStartCommand implements Callable<Integer> {
  /** After this wait for the other hosts, the services start on those that have joined. */
  private static final Duration JOIN_LIMIT = Duration.ofSeconds(90);

  /** How long to wait for services whose data is on a host that is missing or unknown. */
  private static final Duration FIND_LIMIT = Duration.ofSeconds(30);

  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final Consent consent = new Consent();
  @Mixin private final SwarmSurvey survey = new SwarmSurvey();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--without",
      paramLabel = "HOST",
      description = "do not wait for this host, which moves later; may be repeated")
  Set<String> without = new TreeSet<>();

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
    Duration limit = Lifetime.of("--timeout", timeout);
    return options.run(spec, host -> start(host, limit));
  }

  private void start(MovingHost host, Duration limit) throws IOException {
    HostRecord record =
        host.folder()
            .read()
            .filter(HostRecord::movesFirst)
            .orElseThrow(
                () -> new CommandFailed("this host has no plan; run 'skep migrate plan' first"));
    List<Start> steps = MovingHost.forward(MigrationSteps.start(record.stage()));
    SavedSwarmFile file = host.file(record);
    SavedSwarm saved = file.read();
    for (String name : without) {
      if (saved.inventory().nodes().stream().noneMatch(node -> node.hostname().equals(name))) {
        throw new CommandFailed("--without: " + name + " (expected: a host of the plan)");
      }
    }
    boolean begins = record.stage() == Stage.PLANNED;
    if (begins) {
      saved = check(host, consent.dryRun ? saved : reread(host, file, saved));
    }
    if ((begins || consent.dryRun)
        && !consent.allows(
            begins
                ? "stop all tasks once the hosts are ready, and start them again in Skep. 'skep migrate back' leads back"
                : "go on with the migration that has begun",
            InScript.ASKS_OR_FAILS)) {
      return;
    }
    perform(steps, host, record, saved, limit);
  }

  private void perform(
      List<Start> steps, MovingHost host, HostRecord begun, SavedSwarm planned, Duration limit)
      throws IOException {
    SavedSwarmFile file = host.file(begun);
    DockerSwarm docker = new DockerSwarm(host.engine(), host.progress());
    boolean sendsLogins = withRegistryAuth || begun.sendsLogins();
    HostRecord record = sendsLogins ? begun.withLogins() : begun;
    SavedSwarm saved = planned;
    Map<String, String> logins = Map.of();
    ArrayNode imported = PlainJson.MAPPER.createArrayNode();
    if (!steps.contains(Start.RECORD_PAUSING) && sendsLogins) {
      logins = logins(saved, host.progress());
      host.folder().write(record);
    }
    for (Start step : steps) {
      switch (step) {
        case AWAIT_HOSTS -> saved = awaitOthers(host, file, saved);
        case RECORD_PAUSING -> {
          logins = sendsLogins ? logins(saved, host.progress()) : logins;
          record =
              host.folder()
                  .write(
                      new HostRecord(
                          Stage.PAUSING,
                          record.file(),
                          host.docker().info(),
                          List.of(),
                          sendsLogins,
                          null));
        }
        case PAUSE_DOCKER -> saved = pause(host, record, saved, docker);
        case RECORD_STOPPING -> {
          file.write(saved);
          record = host.folder().write(record.at(Stage.STOPPING));
        }
        case STOP_TASKS -> {
          host.progress().say("Stopping the tasks of Docker Swarm");
          docker.stopTasks(saved.inventory());
        }
        case RECORD_LEAVING -> record = host.recordLeaving(record);
        case LEAVE_DOCKER -> host.leaveDockerSwarm(record);
        case CREATE_SWARM -> {
          ObjectNode addresses = host.docker().directory().addresses();
          addresses.put("AdvertiseAddr", EngineMembership.ownAddress(record, addresses));
          host.skep().create(saved, addresses);
        }
        case CREATE_OBJECTS -> imported = createObjects(host, record, saved, logins);
        case LABEL_NODES ->
            imported =
                requireDone(
                    importOf(host, saved, logins).run(MigrateStartCommand::isLabel),
                    host.progress());
        case RECORD_MOVED -> record = host.folder().write(record.at(Stage.MOVED));
        case SETTLE_IN -> awaitServices(host, record, saved, imported, limit);
      }
    }
  }

  /** Pauses Docker Swarm and reads it again. Unpauses and fails if it can no longer migrate. */
  private static SavedSwarm pause(
      MovingHost host, HostRecord record, SavedSwarm before, DockerSwarm docker)
      throws IOException {
    docker.pause();
    SavedSwarm saved =
        before.with(SwarmReader.source(host.engine()).withNodes(before.inventory().nodes()));
    List<String> refusals = MigrationPlan.taskRefusals(saved.inventory(), saved.scope());
    if (!refusals.isEmpty()) {
      docker.activate(saved.inventory());
      host.folder().write(record.at(Stage.PLANNED));
      throw new CommandFailed(
          "nothing was stopped, as the swarm has just changed: " + String.join("; ", refusals));
    }
    return saved;
  }

  private static SavedSwarm check(MovingHost host, SavedSwarm saved) throws IOException {
    host.check();
    PlanReport report = PlanReport.of(saved, host);
    report.printFindings(host.progress().out());
    report.requireAccepted();
    return saved;
  }

  /** Waits for the other hosts while the services still run, and reads the swarm again. */
  private SavedSwarm awaitOthers(MovingHost host, SavedSwarmFile file, SavedSwarm planned)
      throws IOException {
    if (others(planned).isEmpty()) {
      return planned;
    }
    Progress progress = host.progress();
    PlanReport.of(planned, host).printCommands(progress.out());
    WaitingHosts waiting = new WaitingHosts(host.engine());
    waiting.await(planned, others(planned), progress);
    waiting.dismiss(progress);
    SavedSwarm saved = reread(host, file, planned); // The swarm may have changed during the wait.
    PlanReport report = PlanReport.of(saved, host);
    if (report.isRefused()) {
      report.printFindings(progress.out());
    }
    report.requireAccepted();
    return saved;
  }

  private SavedSwarm reread(MovingHost host, SavedSwarmFile file, SavedSwarm earlier)
      throws IOException {
    SavedSwarm saved = survey.read(host, Optional.of(earlier));
    if (!saved.id().equals(earlier.id())) {
      throw new CommandFailed("the plan is for another swarm; run 'skep migrate plan' again");
    }
    file.write(saved);
    return saved;
  }

  private List<Inventory.Node> others(SavedSwarm saved) {
    return saved.inventory().nodesUp().stream()
        .filter(node -> !node.id().equals(saved.manager()) && !without.contains(node.hostname()))
        .toList();
  }

  private static Map<String, String> logins(SavedSwarm saved, Progress progress)
      throws IOException {
    Map<String, String> logins = new TreeMap<>();
    RegistryLogins.of(
            saved.inventory().services().values().stream().map(it -> it.spec().image()),
            line -> progress.say("warning: " + line))
        .forEachEntry((image, login) -> logins.put(image, login.asText()));

    return logins;
  }

  private static SwarmImport importOf(
      MovingHost host, SavedSwarm saved, Map<String, String> logins) {
    return new SwarmImport(
        saved.inventory(), saved.secretValues(), saved.scope(), host.skep().api(), logins);
  }

  private static boolean isLabel(ImportStep step) {
    return step.action() == ImportStep.Action.LABEL;
  }

  /** Creates the objects in Skep, and returns a result row for each. */
  private ArrayNode createObjects(
      MovingHost host, HostRecord record, SavedSwarm saved, Map<String, String> logins)
      throws IOException {
    Progress progress = host.progress();
    ApiClient skep = host.skep().api();
    SwarmImport copy = importOf(host, saved, logins);
    if (!(others(saved).isEmpty() && record.attachments().isEmpty())) {
      copy.run(step -> !(step.work() instanceof ImportStep.CreateService));
      // Services may need these containers. The wait below keeps replicas from all starting here.
      new PlainContainers(skep).attach(record.attachments());
      Arrival arrival = new Arrival(saved.inventory(), skep);
      Optional<String> _ = progress.await(JOIN_LIMIT, () -> arrival.absent(others(saved)));
    }
    ArrayNode steps = requireDone(copy.run(_ -> true), progress);
    if (saved.settings().at("/Spec/EncryptionConfig/AutoLockManagers").asBoolean()) {
      progress.say("The new key to unlock managers, which you must keep: " + host.skep().lock());
    }
    return steps;
  }

  private void awaitServices(
      MovingHost host, HostRecord moved, SavedSwarm saved, ArrayNode steps, Duration limit)
      throws IOException {
    Progress progress = host.progress();
    SwarmImport copy = importOf(host, saved, Map.of());
    Arrival arrival = new Arrival(saved.inventory(), host.skep().api());
    progress.say("Skep has all services");
    // Wait only briefly if data is on hosts that migrate later: those services cannot start.
    List<String> later = new ArrayList<>(arrival.absentWithData());
    others(saved).forEach(node -> later.remove(node.hostname()));
    Optional<String> lacking =
        progress.await(
            later.isEmpty() || limit.compareTo(FIND_LIMIT) < 0 ? limit : FIND_LIMIT,
            () -> {
              List<String> absent = arrival.absent(others(saved));
              if (!absent.isEmpty() || arrival.hasPausedNode()) {
                copy.run(MigrateStartCommand::isLabel);
              }
              return absent.isEmpty() ? arrival.starting(without) : absent;
            });
    host.settleIn(moved);
    // A node that has just joined may not have reported its volumes yet.
    progress
        .await(
            FIND_LIMIT,
            () -> {
              if (!arrival.unplaced().isEmpty()) {
                copy.run(MigrateStartCommand::isLabel);
              }
              return arrival.unplaced();
            })
        .ifPresent(
            what ->
                progress.say(
                    "warning: cannot tell "
                        + what
                        + "; name it with the label "
                        + DataHosts.LABEL));
    ObjectNode result =
        PlainJson.MAPPER.createObjectNode().put("state", lacking.isEmpty() ? "moved" : "waiting");
    options.api.print(spec, result.set("steps", steps), _ -> {});
    if (lacking.isPresent()) {
      throw new CommandFailed(
          "still waiting for %s%s. See 'skep why SERVICE' and run this again, or run 'skep migrate back'"
              .formatted(
                  lacking.get(),
                  later.isEmpty()
                      ? ""
                      : "; data is on " + String.join(", ", later) + ", which has not moved"));
    }
    progress.say("The swarm has moved. When everything works, run 'skep migrate finish' here.");
  }

  private static ArrayNode requireDone(ArrayNode steps, Progress progress) {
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
