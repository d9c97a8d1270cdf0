package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.migration.Inventory;
import io.skep.migration.Stage;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.StartAfter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code skep migrate finish}: deletes Docker Swarm's saved state, making the migration final. A
 * host has "moved" once it has left Docker Swarm and joined Skep.
 */
@Command(
    name = "finish",
    description =
        "On the manager that moved first: delete the state of Docker Swarm on all hosts, and the"
            + " secrets in the file. There is no way back afterwards.")
final class MigrateFinishCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final Consent consent = new Consent();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    return options.run(spec, this::finish);
  }

  private void finish(MigratingHost host) throws IOException {
    Optional<HostRecord> record = host.files().read();
    if (host.dockerSwarm().isInSwarm()
        || record.filter(it -> it.stage() != Stage.MOVED).isPresent()) {
      throw new CommandFailed(
          "this host has not moved yet; run its command of the plan to the end");
    }
    ApiClient skep = host.skep().api();
    skep.get("/swarm"); // fails on a worker, and without a leader
    Optional<SavedSwarmFile> file =
        record
            .filter(HostRecord::holdsPlan)
            .map(host::savedSwarmFile)
            .filter(SavedSwarmFile::exists);
    Optional<SavedSwarm> saved = file.map(SavedSwarmFile::read);
    saved.ifPresent(it -> requireAllHosts(it.inventory(), skep, host.progress()));
    if (!consent.confirm(
        "delete Docker Swarm's state on all hosts and the saved secrets, which ends the way back",
        WhenScripted.ASKS_OR_FAILS)) {
      return;
    }
    saved.ifPresent(it -> removeLabels(it.inventory(), skep));
    saved.ifPresent(it -> file.orElseThrow().write(it.withoutSecrets()));
    host.dockerSwarm().swarmDir().deleteHardLinkBackup(); // hard links to Docker Swarm's state
    JsonNode response = skep.post("/skep/v1/migration/finish", PlainJson.MAPPER.createObjectNode());
    host.files().delete();
    List<String> unfinished = new ArrayList<>();
    response
        .path("unfinished")
        .forEachEntry((name, why) -> unfinished.add(name + " (" + why.asText() + ")"));
    options.api.print(spec, response, _ -> {});
    if (!unfinished.isEmpty()) {
      throw new CommandFailed(
          "these hosts still have Docker Swarm's state; run this again when they answer: "
              + String.join(", ", unfinished));
    }
    host.progress().print("The migration is finished");
  }

  /** Fails if a host with data has not joined; warns about other hosts, which lose their labels. */
  private static void requireAllHosts(Inventory source, ApiClient skep, Progress progress) {
    List<String> joined = SwarmReader.nodes(skep).stream().map(Inventory.Node::hostname).toList();
    List<String> absent = new MigrationStatus(source, skep).missingDataHosts();
    if (!absent.isEmpty()) {
      throw new CommandFailed(
          "%s has data and has not moved. Move it, or change the label %s of the services that wait for it"
              .formatted(String.join(", ", absent), DataHosts.LABEL));
    }
    source.nodes().stream()
        .map(Inventory.Node::hostname)
        .distinct()
        .filter(name -> !joined.contains(name))
        .forEach(
            name ->
                progress.print("warning: " + name + " has not moved, and will not get its labels"));
  }

  /** Removes the migration's data-host and start-order labels from the fully running services. */
  private static void removeLabels(Inventory source, ApiClient skep) {
    for (JsonNode service : skep.get("/services?status=true")) {
      List<String> added =
          Stream.of(DataHosts.LABEL, StartAfter.LABEL)
              .filter(service.at("/Spec/Labels")::has)
              .toList();
      long running = service.at("/ServiceStatus/RunningTasks").asLong();
      if (source.services().containsKey(service.at("/Spec/Name").asText())
          && !added.isEmpty()
          && running > 0
          && running >= service.at("/ServiceStatus/DesiredTasks").asLong()) {
        SpecUpdates.update(
            skep,
            "/services/" + service.path("ID").asText(),
            it -> it.withObject("/Labels").remove(added));
      }
    }
  }
}
