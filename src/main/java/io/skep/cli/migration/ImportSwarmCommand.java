package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.Endpoint;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.output.Table;
import io.skep.migration.ImportScope;
import io.skep.migration.Inventory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep import-swarm}: copies the objects of a running or saved Docker Swarm into Skep. */
@Command(
    name = "import-swarm",
    description = {
      "Copy services, networks, configs, cluster volumes and node labels from Docker Swarm,"
          + " without changing it.",
      "Run the command again after each host"
          + " that you move. To move all hosts at once, see 'skep migrate'."
    })
public final class ImportSwarmCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "URI",
      description =
          "a manager of the Docker Swarm, or a file of 'skep migrate plan' (default:"
              + " ${DEFAULT-VALUE})")
  String from = "unix:///var/run/docker.sock";

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "the key of that file (default: ${DEFAULT-VALUE})")
  Path key = MigrationFiles.DEFAULT.keyFile();

  @Option(
      names = "--secrets",
      paramLabel = "DIR",
      description =
          "a directory with one file per secret, named like the secret; Docker does not"
              + " reveal the content of secrets")
  @Nullable Path secrets;

  @Option(
      names = "--service",
      paramLabel = "NAME",
      description =
          "copy only this service; may be repeated. Jobs and services that write to"
              + " volumes or bind mounts are copied only if named here")
  Set<String> services = new TreeSet<>();

  @Option(
      names = "--detached",
      paramLabel = "VOLUME",
      description =
          "take this cluster volume over although Docker Swarm lists it as in use, as you have"
              + " detached it from all hosts; may be repeated")
  Set<String> detached = new TreeSet<>();

  @Override
  public Integer call() {
    if (options.endpoint().tunnel().isPresent()
        && !spec.commandLine().getParseResult().hasMatchedOption("--from")) {
      throw new CommandFailed(
          "--from: missing (expected: a manager of the Docker Swarm, since Skep is on another host, "
              + options.endpoint()
              + ")");
    }
    try (ApiClient skep = options.connect()) {
      if (consent.needsPreview(WhenScripted.PREVIEWS)) {
        ArrayNode plan = prepare(skep).run(false); // a dry run
        table(plan).print(consent.previewWriter());
        if (!consent.isConfirmed("Import?", WhenScripted.PREVIEWS)) {
          options.print(spec, plan, _ -> {});
          return 0;
        }
      }
      ArrayNode steps = prepare(skep).run(true);
      options.print(spec, steps, table(steps)::print);
      if (!Collections.disjoint(steps.findValuesAsText("action"), Set.of("failed", "missing"))) {
        throw new CommandFailed(
            "not all was copied: fix what has failed or is missing, and run this again");
      }
      return 0;
    }
  }

  private static Table table(ArrayNode steps) {
    return Table.of(steps, "action", "kind", "name", "note");
  }

  private SwarmImport prepare(ApiClient skep) {
    Inventory source;
    Map<String, String> secretValues = new TreeMap<>();
    if (!from.contains("://") && Files.isRegularFile(Path.of(from))) {
      SavedSwarm saved = new SavedSwarmFile(Path.of(from), key).read();
      source = saved.inventory();
      secretValues.putAll(saved.base64Secrets());
    } else {
      source = readLive(skep);
    }
    secretValues.putAll(SecretReader.fromFiles(secrets, source.secrets().keySet()));
    requireKnown("--service", services, source.services().keySet());
    requireKnown("--detached", detached, source.volumes().keySet());
    return new SwarmImport(
        source, secretValues, new ImportScope.HostByHost(services, detached), skep, Map.of());
  }

  private Inventory readLive(ApiClient skep) {
    try (ApiClient docker = ApiClient.at(Endpoint.ofEngine(from, System.getenv()))) {
      JsonNode swarm = docker.get("/info").path("Swarm");
      if (!swarm.path("ControlAvailable").asBoolean()) {
        throw new CommandFailed(
            "--from: "
                + from
                + " is no manager of a Docker Swarm (expected: one, or a file of 'skep migrate plan')");
      }
      if (docker.get("/swarm").path("ID").equals(skep.get("/swarm").path("ID"))) {
        throw new CommandFailed(
            "--from: " + from + " is the swarm to copy to (expected: another one; see --host)");
      }
      return SwarmReader.importSource(docker);
    }
  }

  private static void requireKnown(String option, Set<String> given, Set<String> known) {
    for (String name : given) {
      if (!known.contains(name)) {
        throw new CommandFailed(option + ": " + name + " (expected: one of " + known + ")");
      }
    }
  }
}
