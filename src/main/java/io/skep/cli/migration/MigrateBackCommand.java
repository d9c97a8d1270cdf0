package io.skep.cli.migration;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.migration.MigrationSteps;
import io.skep.migration.MigrationSteps.ReturnStep;
import io.skep.migration.ReturnHosts;
import io.skep.migration.ReturnPlan;
import io.skep.migration.Stage;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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
 * {@code skep migrate back}: undoes a migration (the "move"), returning this host from Skep to
 * Docker Swarm. A slot is one replica of a service, and its data is in local volumes. The "first
 * manager" is the one that led the migration; it holds the plan (the saved swarm), and restarts the
 * tasks. "Attachments" are the connections of standalone containers to the swarm's networks.
 */
@Command(
    name = "back",
    description = {
      "On each host: leave Skep, and return to Docker Swarm as it was before the move.",
      "The commands wait for each other, and that on the first manager starts the tasks."
    })
final class MigrateBackCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--without",
      paramLabel = "HOST",
      description = "do not wait for this host; may be repeated")
  Set<String> skippedHosts = new TreeSet<>();

  @Option(
      names = "--force",
      description =
          "leave the slots stopped that cannot start on their data; if Skep cannot list its volumes,"
              + " start slots on their hosts from before the move")
  boolean force;

  @Override
  public Integer call() {
    return options.run(spec, this::migrateBack);
  }

  private void migrateBack(MigratingHost host) throws IOException {
    Optional<HostRecord> stored = host.files().read();
    ObjectNode result = PlainJson.MAPPER.createObjectNode().put("state", "returned");
    if (stored.isEmpty() && !host.dockerSwarm().isInSwarm()) {
      throw new CommandFailed(
          "there is no way back on this host: it has not moved, or the migration is finished");
    }
    if (options.isDockerSocketRedirected()) {
      throw new CommandFailed("/run/docker.sock is Skep's; run 'skep docker-socket disable' first");
    }
    Optional<HostRecord> returned = host.files().readReturned(); // left by an earlier "back"
    HostRecord record =
        stored
            .filter(it -> it.stage() != Stage.PLANNED)
            .or(() -> returned)
            .orElse(new HostRecord(Stage.PLANNED, "", PlainJson.MAPPER.nullNode()));
    boolean needsConsent = MigrationSteps.needsConsentToReturn(record.stage());
    if (needsConsent && consent.dryRun && record.holdsPlan() && isInSkep(host, record)) {
      var _ = withDataHosts(host, record); // Only for its checks.
    }
    if ((needsConsent || consent.dryRun)
        && !consent.confirm(
            "bring Docker Swarm back, with the specs from before the move and today's data",
            WhenScripted.ASKS_OR_FAILS)) { // a script without a terminal needs --yes
      return;
    }
    if (record.stage() == Stage.PLANNED) {
      host.progress().print("This host is in Docker Swarm");
    }
    Optional<ReturnPlan> plan =
        perform(
            MigrationSteps.returnSteps(
                record.stage(), record.holdsPlan(), () -> isInSkep(host, record)),
            host,
            record);
    result.set(
        "incomplete",
        PlainJson.MAPPER.valueToTree(plan.map(ReturnPlan::incomplete).orElseGet(TreeMap::new)));
    options.api.print(spec, result, _ -> {});
  }

  /** Runs the steps. Returns the restart plan if this host restarted the tasks. */
  private Optional<ReturnPlan> perform(
      List<ReturnStep> steps, MigratingHost host, HostRecord initialRecord) throws IOException {
    HostRecord record = initialRecord;
    Optional<ReturnPlan> plan = Optional.empty();
    for (ReturnStep step : steps) {
      switch (step) {
        case ACTIVATE_DOCKER -> {
          new DockerSwarm(host.engine(), host.progress())
              .restoreAvailability(host.savedSwarmFile(record).read().inventory());
          host.progress().print("Docker Swarm runs as before");
        }
        case CHECK_FILES -> {
          if (record.holdsPlan()) {
            host.savedSwarmFile(record).read();
          }
          host.dockerSwarm().swarmDir().requireComplete();
        }
        case SAVE_DATA_HOSTS -> host.savedSwarmFile(record).write(withDataHosts(host, record));
        case AWAIT_TURN -> host.dockerSwarm().awaitTurnToReturn(record);
        case RECORD_RETURNING -> {
          if (steps.contains(ReturnStep.LEAVE_SKEP) && record.attachments().isEmpty()) {
            record = record.withAttachments(new StandaloneContainers(host.engine()).attachments());
          }
          record = host.files().write(record.withStage(Stage.RETURNING));
        }
        case LEAVE_SKEP -> leaveSkep(host, record);
        case RESUME_DOCKER -> {
          host.dockerContext().switchToEngine();
          host.dockerSwarm().resume(record);
        }
        case RESTART_TASKS -> plan = Optional.of(restart(host, record));
        case ATTACH_CONTAINERS -> {
          host.reconnect(host.engine(), record);
          host.progress()
              .print(
                  record.holdsPlan()
                      ? "Docker Swarm runs again, and is starting its tasks"
                      : "This host is back; 'skep migrate back' on the first manager starts its tasks");
        }
        case CLEAN_UP -> finish(host, record, plan);
      }
    }
    return plan;
  }

  /** Cleans up, but keeps a file with the services that still wait for their hosts. */
  private static void finish(MigratingHost host, HostRecord record, Optional<ReturnPlan> plan)
      throws IOException {
    Optional<SavedSwarm> postponed =
        plan.map(ReturnPlan::postponed)
            .filter(names -> !names.isEmpty())
            .map(names -> host.savedSwarmFile(record).read().withOnlyServices(names));
    cleanUp(host);
    if (postponed.isPresent()) {
      HostRecord postponedRecord =
          new HostRecord(
              Stage.RETURNED, host.files().postponedFile().toString(), host.dockerSwarm().info());
      host.savedSwarmFile(postponedRecord).write(postponed.get());
      host.files().write(postponedRecord);
      host.progress()
          .print(
              "When these hosts are back and can take their slots, run this again to start them");
    }
  }

  private ReturnPlan restart(MigratingHost host, HostRecord record) {
    SavedSwarm saved = host.savedSwarmFile(record).read();
    DockerSwarm swarm = new DockerSwarm(host.engine(), host.progress());
    var awaited =
        saved.inventory().nodesUp().stream()
            .filter(node -> !skippedHosts.contains(node.hostname()))
            .toList();
    swarm.awaitNodes(awaited);
    new EngineGossip(host.engine(), host.progress()).awaitPeers(awaited.size());
    ReturnPlan plan = swarm.restart(saved);
    plan.incomplete()
        .forEach(
            (service, why) ->
                host.progress()
                    .print("warning: " + service + " has fewer replicas than before: " + why));
    return plan;
  }

  /**
   * Returns the saved swarm with the current host of each slot's data. Fails without {@code
   * --force} if a slot could not start there. Accepts stale reads, as Skep may have no leader.
   * Before the migration completes, a failed read is harmless: no slot has changed hosts yet.
   */
  private SavedSwarm withDataHosts(MigratingHost host, HostRecord record) {
    SavedSwarm saved = host.savedSwarmFile(record).read();
    ReturnHosts.SkepState skepState;
    try {
      host.skep().api().allowStale(_ -> {});
      skepState = SwarmReader.dataLocations(host.skep().api());
    } catch (CommandFailed e) {
      if (record.stage() == Stage.MOVED && !force) {
        throw new CommandFailed(
            "cannot read where the slots have their data, so nothing was changed (add --force if no"
                + " slot with data has changed its host since the move): "
                + e.getMessage());
      }
      host.progress().print("warning: slots start on their last known hosts: " + e.getMessage());
      return saved;
    }
    ReturnHosts hosts = ReturnHosts.of(saved.inventory(), saved.importScope(), skepState);
    hosts
        .refusals()
        .forEach(line -> host.progress().print((force ? "warning: " : "refused: ") + line));
    if (!hosts.refusals().isEmpty() && !force) {
      throw new CommandFailed(
          "Docker Swarm could not start every slot on its data, so nothing was changed. Fix that"
              + " and run this again, or add --force to go back with those slots stopped");
    }
    return saved.with(hosts);
  }

  /** Stops the remaining Skep managers from restarting this host's tasks on empty volumes. */
  private static void pauseSkep(MigratingHost host) {
    try {
      host.skep().api().allowStale(_ -> {});
      new DockerSwarm(host.skep().api(), host.progress()).pause();
    } catch (CommandFailed e) {
      host.progress().print("warning: cannot pause Skep's nodes: " + e.getMessage());
    }
  }

  private static void leaveSkep(MigratingHost host, HostRecord record) throws IOException {
    if (host.dockerSwarm().swarmDir().node().isManager()) {
      pauseSkep(host);
    }
    new StandaloneContainers(host.engine()).detachStopped(record.attachments());
    host.skep().leave();
    host.progress().print("This host has left Skep");
  }

  /** An unreachable Skep daemon counts as "no" only if this host never joined its swarm. */
  private static boolean isInSkep(MigratingHost host, HostRecord record) {
    if (host.dockerSwarm().isInSwarm()) {
      return false;
    }
    try {
      return host.skep().isInSwarm();
    } catch (CommandFailed e) {
      if (record.stage() == Stage.MOVED || host.files().hasSkepSwarm()) {
        throw new CommandFailed(e.getMessage() + " It has to stop this host's tasks first");
      }
      return false;
    }
  }

  private static void cleanUp(MigratingHost host) throws IOException {
    new HostProgramsImage(host.engine()).remove(); // the image of temporary containers
    if (host.files().read().filter(HostRecord::holdsPlan).isPresent()) {
      host.progress()
          .await(
              Duration.ofSeconds(15),
              () -> {
                new ReadySignals(host.engine()).removeNetworks(); // "host is ready" signals
                return List.of();
              })
          .ifPresent(
              _ ->
                  host.progress()
                      .print("A network skep-migration-* is left; remove it when you like"));
    }
    host.files().delete();
    host.dockerSwarm().swarmDir().deleteHardLinkBackup();
  }
}
