package io.skep.cli.migration;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.migration.HostRecord.Stage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep migrate back}. */
@Command(
    name = "back",
    description = {
      "On each host: leave Skep, and return to Docker Swarm as it was before the move.",
      "The commands wait for each other, and that on the first manager starts the tasks."
    })
final class MigrateBackCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--without",
      paramLabel = "HOST",
      description = "do not wait for this host; may be repeated")
  Set<String> without = new TreeSet<>();

  @Option(
      names = {"-y", "--yes"},
      description = "do not ask")
  boolean yes;

  @Override
  public Integer call() {
    return options.run(spec, this::back);
  }

  private void back(MovingHost host) throws IOException {
    Optional<HostRecord> found = host.folder().read();
    ObjectNode result = ApiClient.JSON.createObjectNode().put("state", "returned");
    if (found.isEmpty() && !host.docker().isInSwarm()) {
      throw new CommandFailed(
          "there is no way back on this host: it has not moved, or the migration is finished");
    }
    if (options.hasEngineMoved()) {
      throw new CommandFailed("/run/docker.sock is Skep's; run 'skep docker-socket disable' first");
    }
    if (found.isPresent() && found.get().stage() != Stage.PLANNED) {
      result.set("incomplete", ApiClient.JSON.valueToTree(comeBack(host, found.get())));
    } else {
      host.progress().say("This host is in Docker Swarm");
    }
    tidyUp(host);
    options.api.print(spec, result, _ -> {});
  }

  /** Returns the services that have fewer replicas than before, each with the reason. */
  private Map<String, String> comeBack(MovingHost host, HostRecord before) throws IOException {
    Optional<SavedSwarm> saved =
        Optional.of(before).filter(HostRecord::movesFirst).map(it -> host.file(it).read());
    HostRecord record = before;
    DockerSwarm swarm = new DockerSwarm(host.engine(), host.progress());
    if (record.stage() == Stage.PAUSING) {
      swarm.activate(saved.orElseThrow().inventory());
      host.progress().say("Docker Swarm runs as before");
      return Map.of();
    }
    host.docker().directory().requireWhole();
    record = leaveSkep(host, record);
    host.context().useEngine();
    host.docker().resume(record);
    Map<String, String> incomplete = Map.of();
    if (saved.isPresent()) {
      swarm.awaitNodes(
          saved.get().inventory().nodesUp().stream()
              .filter(node -> !without.contains(node.hostname()))
              .toList());
      incomplete = swarm.restart(saved.get()).incomplete();
      incomplete.forEach(
          (service, why) ->
              host.progress()
                  .say("warning: " + service + " has fewer replicas than before: " + why));
    }
    host.attach(host.engine(), record);
    host.progress()
        .say(
            saved.isPresent()
                ? "Docker Swarm runs again"
                : "This host is back; its tasks start once all hosts are");
    return incomplete;
  }

  /**
   * Skep is not asked if the host never got there, so a daemon that does not start is no obstacle.
   */
  private HostRecord leaveSkep(MovingHost host, HostRecord before) throws IOException {
    HostRecord record = before;
    boolean inSkep = !host.docker().isInSwarm() && mayBeInSkep(host, record);
    if (record.stage() != Stage.RETURNING) {
      MigrationOptions.confirm(
          yes,
          host.progress(),
          "Docker Swarm comes back with the specs from before the move, and today's data.");
      if (inSkep && record.attachments().isEmpty()) {
        record = record.with(new PlainContainers(host.engine()).attachments());
      }
      record = host.folder().write(record.at(Stage.RETURNING));
    }
    if (inSkep) {
      new PlainContainers(host.engine()).detachStopped(record.attachments());
      host.skep().leave();
      host.progress().say("This host has left Skep");
    }
    return record;
  }

  private static boolean mayBeInSkep(MovingHost host, HostRecord record) {
    try {
      return host.skep().isInSwarm();
    } catch (CommandFailed e) {
      if (record.stage() == Stage.MOVED || host.folder().hasSkepSwarm()) {
        throw new CommandFailed(e.getMessage() + " It has to stop this host's tasks first");
      }
      return false;
    }
  }

  private static void tidyUp(MovingHost host) throws IOException {
    new HostPrograms(host.engine()).remove();
    if (host.folder().read().filter(HostRecord::movesFirst).isPresent()) {
      host.progress()
          .await(
              Duration.ofMinutes(1),
              () -> {
                new WaitingHosts(host.engine()).removeNetworks();
                return List.of();
              })
          .ifPresent(
              _ ->
                  host.progress()
                      .say("A network skep-migration-* is left; remove it when you like"));
    }
    host.folder().delete();
    host.docker().directory().dropLinks();
  }
}
