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
import io.skep.cli.migration.HostRecord.Stage;
import io.skep.cli.output.Table;
import io.skep.migration.ImportStep;
import io.skep.migration.Inventory;
import io.skep.migration.MigrationPlan;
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

/** {@code skep migrate start}. */
@Command(
    name = "start",
    description =
        "On the manager that has made the plan: wait for the other hosts, stop all tasks of Docker"
            + " Swarm, and start them in Skep.")
final class MigrateStartCommand implements Callable<Integer> {
  /** After this time, the services start on the hosts that have joined. */
  private static final Duration JOIN_LIMIT = Duration.ofSeconds(90);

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
            .map(MovingHost::forward)
            .orElseThrow(
                () -> new CommandFailed("this host has no plan; run 'skep migrate plan' first"));
    SavedSwarmFile file = host.file(record);
    SavedSwarm saved = file.read();
    for (String name : without) {
      if (saved.inventory().nodes().stream().noneMatch(node -> node.hostname().equals(name))) {
        throw new CommandFailed("--without: " + name + " (expected: a host of the plan)");
      }
    }
    boolean sendsLogins = withRegistryAuth || record.sendsLogins();
    DockerSwarm swarm = new DockerSwarm(host.engine(), host.progress());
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
    if (begins) {
      saved = awaitOthers(host, file, saved);
      record = new HostRecord(Stage.PAUSING, record.file(), host.docker().info());
    }
    Map<String, String> logins = sendsLogins ? logins(saved, host.progress()) : Map.of();
    record = host.folder().write(sendsLogins ? record.withLogins() : record);
    if (record.stage() == Stage.PAUSING) {
      swarm.pause();
      saved = saved.with(SwarmReader.source(host.engine()).withNodes(saved.inventory().nodes()));
      List<String> refusals = MigrationPlan.taskRefusals(saved.inventory(), saved.scope());
      if (!refusals.isEmpty()) {
        swarm.activate(saved.inventory());
        host.folder().write(record.at(Stage.PLANNED));
        throw new CommandFailed(
            "nothing was stopped, as the swarm has just changed: " + String.join("; ", refusals));
      }
      file.write(saved);
      record = host.folder().write(record.at(Stage.STOPPING));
    }
    if (record.stage() == Stage.STOPPING) {
      host.progress().say("Stopping the tasks of Docker Swarm");
      swarm.stopTasks(saved.inventory());
    }
    record = host.leaveDockerSwarm(record);
    ObjectNode addresses = host.docker().directory().addresses();
    host.skep()
        .create(
            saved, addresses.put("AdvertiseAddr", EngineMembership.ownAddress(record, addresses)));
    fill(host, record, saved, logins, limit);
  }

  private static SavedSwarm check(MovingHost host, SavedSwarm saved) throws IOException {
    host.check();
    PlanReport report = PlanReport.of(saved, host);
    report.printFindings(host.progress().out());
    report.requireAccepted();
    return saved;
  }

  /** Waits for the other hosts, and reads the swarm again. The services still run. */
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
    SavedSwarm saved = reread(host, file, planned); // The wait may have been long.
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

  /** Creates the objects in Skep, and waits for the services. */
  private void fill(
      MovingHost host,
      HostRecord record,
      SavedSwarm saved,
      Map<String, String> logins,
      Duration limit)
      throws IOException {
    Progress progress = host.progress();
    ApiClient skep = host.skep().api();
    SwarmImport copy =
        new SwarmImport(saved.inventory(), saved.secretValues(), saved.scope(), skep, logins);
    Arrival arrival = new Arrival(saved.inventory(), skep);
    boolean creates = record.stage().isBefore(Stage.MOVED);
    if (creates && !(others(saved).isEmpty() && record.attachments().isEmpty())) {
      copy.run(step -> !(step.work() instanceof ImportStep.CreateService));
      new PlainContainers(skep).attach(record.attachments()); // Services may need them.
      // Otherwise all replicas would start on this host.
      Optional<String> _ = progress.await(JOIN_LIMIT, () -> arrival.absent(others(saved)));
    }
    // What the operator has removed since the move stays removed.
    ArrayNode steps = copy.run(step -> creates || step.action() == ImportStep.Action.LABEL);
    requireDone(steps, progress);
    if (creates && saved.settings().at("/Spec/EncryptionConfig/AutoLockManagers").asBoolean()) {
      progress.say("The new key to unlock managers, which you must keep: " + host.skep().lock());
    }
    HostRecord moved = host.folder().write(record.at(Stage.MOVED));
    progress.say("Skep has all services");
    // What needs a host that moves later cannot run, however long this waits.
    List<String> later = new ArrayList<>(arrival.absentWithData());
    others(saved).forEach(node -> later.remove(node.hostname()));
    Optional<String> lacking =
        progress.await(
            later.isEmpty() || limit.compareTo(FIND_LIMIT) < 0 ? limit : FIND_LIMIT,
            () -> {
              List<String> absent = arrival.absent(others(saved));
              if (!absent.isEmpty() || arrival.hasPausedNode()) {
                copy.run(step -> step.action() == ImportStep.Action.LABEL);
              }
              return absent.isEmpty() ? arrival.starting(without) : absent;
            });
    host.settleIn(moved);
    // A node that has just joined may not have answered which volumes it has.
    progress
        .await(
            FIND_LIMIT,
            () -> {
              if (!arrival.unplaced().isEmpty()) {
                copy.run(step -> step.action() == ImportStep.Action.LABEL);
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

  private static void requireDone(ArrayNode steps, Progress progress) {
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
  }
}
