package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.ca.JoinToken;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.migration.MigrationSteps;
import io.skep.migration.MigrationSteps.JoinStep;
import io.skep.migration.Stage;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code skep migrate join}: moves this host from Docker Swarm to Skep, after the manager that made
 * the migration plan has moved. A {@link HostRecord} stores the progress, so it can resume.
 */
@Command(
    name = "join",
    description =
        "On each other host: wait until the manager has moved, then leave Docker Swarm and join"
            + " Skep.")
final class MigrateJoinCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--token",
      required = true,
      paramLabel = "TOKEN",
      description = "the token for this host that the plan has shown")
  String token = "";

  @Parameters(paramLabel = "HOST:PORT", description = "the manager that has made the plan")
  String address = "";

  @Override
  public Integer call() {
    JoinToken joinToken =
        JoinToken.parse(token)
            .orElseThrow(
                () ->
                    new CommandFailed(
                        "--token is no join token (expected: that of the plan, SWMTKN-1-...)"));
    ControlPort manager = ControlPort.parse(address);
    return options.run(spec, host -> join(host, manager, joinToken));
  }

  private void join(MigratingHost host, ControlPort manager, JoinToken joinToken)
      throws IOException {
    Optional<HostRecord> inProgress = host.files().read().filter(it -> it.stage() != Stage.PLANNED);
    if (inProgress.filter(it -> it.holdsPlan() && it.stage() != Stage.RETURNING).isPresent()) {
      throw new CommandFailed("this manager moves first; run 'skep migrate start' here");
    }
    HostRecord record =
        inProgress.orElse(new HostRecord(Stage.PLANNED, "", PlainJson.MAPPER.nullNode()));
    List<JoinStep> steps = MigratingHost.requireSteps(MigrationSteps.join(record.stage()));
    if (!consent.confirm(
        "move this host from Docker Swarm to Skep, once " + manager + " has moved")) {
      return;
    }
    for (JoinStep step : steps) {
      switch (step) {
        case AWAIT_MANAGER -> record = checkAndAwait(host, manager, joinToken);
        case RECORD_LEAVING -> record = host.recordLeaving(record);
        case LEAVE_DOCKER -> host.leaveDockerSwarm(record);
        case JOIN_SKEP -> joinSkep(host, manager, joinToken);
        case RECORD_MOVED -> record = host.files().write(record.withStage(Stage.MOVED));
        case COMPLETE -> host.complete(record); // reconnects containers, and cleans up
      }
    }
    options.api.print(spec, PlainJson.MAPPER.createObjectNode().put("state", "moved"), _ -> {});
  }

  private static void joinSkep(MigratingHost host, ControlPort manager, JoinToken joinToken)
      throws IOException {
    host.skep()
        .join(manager.toString(), joinToken.text(), host.dockerSwarm().swarmDir().addresses());
    host.progress().print("This host has joined Skep");
    boolean isManager = host.skep().api().get("/info").at("/Swarm/ControlAvailable").asBoolean();
    if (isManager && !host.dockerSwarm().swarmDir().node().isManager()) {
      host.progress()
          .print("warning: the token has made this worker a manager; see 'docker node demote'");
    }
  }

  /** Runs all checks up front, then waits until the manager runs Skep. Changes nothing. */
  private static HostRecord checkAndAwait(MigratingHost host, ControlPort manager, JoinToken token)
      throws IOException {
    if (!host.dockerSwarm().isInSwarm()) {
      throw new CommandFailed(
          "this host is not in Docker Swarm; add it to Skep with 'docker swarm join'");
    }
    JsonNode membership = host.dockerSwarm().info(); // the Swarm section of docker info
    host.checkCanMigrate();
    new StandaloneContainers(host.engine())
        .engineSocketWarning()
        .forEach(line -> host.progress().print("warning: " + line));
    if (token.matchesRoot(host.dockerSwarm().swarmDir().rootCertificate())) {
      throw new CommandFailed("--token is Docker Swarm's own (expected: that of the plan)");
    }
    Optional<String> rootCa = manager.fetchSkepRootCa();
    if (rootCa.isEmpty()) {
      rootCa = awaitManager(host, manager, token);
    }
    if (rootCa.filter(token::matchesRoot).isEmpty()) {
      throw new CommandFailed(
          "the manager does not expect this token at %s (expected: this host's command of the plan)"
              .formatted(manager));
    }
    return new HostRecord(Stage.PLANNED, "", membership, List.of(), false, manager.toString());
  }

  /** Waits until the manager runs Skep and returns its root CA; empty if it rejects the token. */
  private static Optional<String> awaitManager(
      MigratingHost host, ControlPort manager, JoinToken token) throws IOException {
    boolean isManager = host.dockerSwarm().swarmDir().node().isManager();
    if (isManager) {
      manager.requireReachableRaftPort();
    }
    List<String> rootCas = new ArrayList<>();
    // Tells the manager that this host is ready; completes only if the manager rejects it.
    Future<?> readySignal =
        new ReadySignals(host.engine()).signal(token.text(), manager, isManager);
    try {
      host.progress()
          .awaitOrFail(
              Progress.NO_TIMEOUT,
              () -> {
                manager.fetchSkepRootCa().ifPresent(rootCas::add);
                // Polled until it returns nothing more to wait for.
                return rootCas.isEmpty() && !readySignal.isDone()
                    ? List.of("'skep migrate start' on " + manager.host())
                    : List.of();
              });
    } finally {
      readySignal.cancel(true);
    }
    return rootCas.stream().findFirst();
  }
}
