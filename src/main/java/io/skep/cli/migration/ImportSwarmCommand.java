package io.skep.cli.migration;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.output.Table;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code skep import-swarm}. */
@Command(
    name = "import-swarm",
    description = {
      "Copy services, networks, configs, cluster volumes and node labels from Docker Swarm,"
          + " without changing it.",
      "Without --yes, only the plan is shown. Run the command again after each host"
          + " that you move."
    })
public final class ImportSwarmCommand implements Callable<Integer> {
  @Mixin private final ApiClientOptions options = new ApiClientOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      paramLabel = "URI",
      description = "a manager of the Docker Swarm (default: ${DEFAULT-VALUE})")
  String from = "unix:///var/run/docker.sock";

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

  @Option(
      names = {"-y", "--yes"},
      description = "carry out the plan")
  boolean yes;

  @Override
  public Integer call() {
    ApiClientOptions source = new ApiClientOptions();
    source.host = from;
    try (ApiClient docker = source.connect();
        ApiClient skep = options.connect()) {
      if (docker.get("/swarm").path("ID").equals(skep.get("/swarm").path("ID"))) {
        throw new CommandFailed(
            "--from: " + from + " is the swarm to copy to (expected: another one; see --host)");
      }
      ArrayNode steps = new SwarmImport(docker, skep, secrets).run(services, detached, yes);
      options.print(
          spec,
          steps,
          out -> {
            Table.of(steps, "action", "kind", "name", "note").print(out);
            if (!yes) {
              out.println("Nothing was changed. Add --yes to carry this plan out.");
            }
          });
      if (yes
          && !Collections.disjoint(steps.findValuesAsText("action"), Set.of("failed", "missing"))) {
        throw new CommandFailed(
            "not all was copied: mend what has failed or is missing, and run this again");
      }
      return 0;
    }
  }
}
